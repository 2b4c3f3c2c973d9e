#include "replay/debugger/session/api/trust.h"

#include "replay/debugger/queries/rank_sentence.h"
#include "replay/model/describe/words.h"

namespace stopline::replay {

QString Trust::text() const {
    const QString sentence = rankSentence(rank, reason.toStdString()) +
                             (location.known() ? QStringLiteral(" (%1)").arg(lineText(location)) : QString());
    return inGoodRun ? QObject::tr("in the good run, %1").arg(sentence) : sentence;
}

void Trust::add(const Trust& other) {
    if (std::pair(other.state, other.report.doubt.sign) > std::pair(state, report.doubt.sign)) {
        *this = other;
    }
}

} // namespace stopline::replay
