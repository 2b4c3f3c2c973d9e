#include "replay/debugger/queries/rank_sentence.h"

#include "replay/debugger/job/rank_view.h"
#include "replay/model/describe/words.h"

#include <QObject>

namespace stopline::replay {

QString rankSentence(RankId rank, const std::string& rest) {
    return QObject::tr("rank %1 %2").arg(rankText(rank), QString::fromStdString(rest));
}

} // namespace stopline::replay
