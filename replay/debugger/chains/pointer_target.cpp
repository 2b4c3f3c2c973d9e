#include "replay/debugger/chains/pointer_target.h"

#include "replay/model/symbols/function_label.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

QString PointerTarget::summary() const {
    using Kind = seek::BlockFacts::Kind;
    const QString subject = u"%1 (0x%2)"_s.arg(expression, QString::number(address, 16));
    switch (facts.kind) {
    case Kind::Frame:
        return facts.function.empty()
                   ? u"%1 is on the stack, in no frame of the program"_s.arg(subject)
                   : u"%1 is in the stack frame of %2"_s.arg(subject, functionLabel(facts.function));
    case Kind::Static:
        return u"%1 is in the static data of the program or a library"_s.arg(subject);
    case Kind::OldHeap:
        return u"%1 is at the start of a heap block of at most %2 bytes, allocated before the history that "
               u"starts at event %3"_s.arg(subject, QString::number(facts.bytes), QString::number(event));
    case Kind::Heap:
        break;
    }
    QString place = u"byte %1"_s.arg(facts.offset);
    if (facts.offset == 0) {
        place = u"the start"_s;
    } else if (facts.offset == facts.bytes) {
        place = u"the end"_s;
    }
    return u"%1 is at %2 of a %3 block of %4 bytes"_s.arg(
        subject, place, facts.release.empty() ? u"heap"_s : u"freed"_s, QString::number(facts.bytes));
}

QString PointerTarget::allocationText() const {
    return u"allocated by %1 after event %2"_s.arg(QString::fromStdString(facts.function),
                                                   QString::number(event));
}

QString PointerTarget::releaseText() const {
    return u"freed after event %1"_s.arg(facts.releaseEvent);
}

} // namespace stopline::replay
