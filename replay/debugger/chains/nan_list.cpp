#include "replay/debugger/chains/nan_list.h"

#include "replay/model/describe/words.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

QStringList NanList::lines() const {
    QStringList text;
    for (qsizetype i = 0; i < operations.size(); ++i) {
        const OriginLink& link = operations[i].link;
        text << u"%1 operation %2: [%3] %4  after event %5  %6  %7"_s.arg(
            i == current ? u"*"_s : u" "_s, QString::number(i + 1), rankText(link.rank), link.placeText(),
            QString::number(link.event.value()), link.value, link.what);
    }
    for (const QString& note : notes) {
        text << u"note: "_s + note;
    }
    return text;
}

} // namespace stopline::replay
