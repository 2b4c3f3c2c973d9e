#include "replay/debugger/session/inspect/bare_pointer.h"

#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

QString BarePointer::sliceOf(const PointerTarget& target) const {
    static const QRegularExpression kDesignator(uR"(^(?:[\w.:\[\]]|->)+$)"_s);
    const seek::BlockFacts& block = target.facts;
    // Inside a block, a pointer can belong to any part of a pool or structure.
    if (target.address != address || block.kind != seek::BlockFacts::Kind::Heap || block.offset != 0 ||
        !block.release.empty() || !target.notes.isEmpty()) {
        return {};
    }
    const QString range = u"[%1:%2]"_s.arg(first).arg(first + qint64(block.bytes / elementBytes));
    return (target.expression.contains(kDesignator) ? target.expression : u'(' + target.expression + u')') +
           u"[:]"_s.repeated(axis) + range;
}

} // namespace stopline::replay
