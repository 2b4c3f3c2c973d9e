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
    return (target.expression.contains(kDesignator) ? u"%1[0:%2]"_s : u"(%1)[0:%2]"_s)
        .arg(target.expression, QString::number(block.bytes / elementBytes));
}

} // namespace stopline::replay
