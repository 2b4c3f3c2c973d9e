#include "app/verbs/state/block_slice.h"

#include "app/verbs/operations.h"
#include "replay/reverse/pointer_target.h"

#include <QRegularExpression>

#include <memory>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

Task<QString> sliceOfBlock(Context& c, const ArrayReader& reader, QString pointer) {
    QVector<RankAnswer> lengths;
    for (const ArrayReader::BarePointer& bare : reader.barePointers()) {
        const auto target = std::make_shared<PointerTarget>();
        const OriginApi::TargetHandler keep = [target](const PointerTarget& found) { *target = found; };
        const Status begun = c.session.origin().findTarget(bare.rank, pointer, keep);
        if (begun) {
            co_await awaitEndOfSearch(c);
        }
        const seek::BlockFacts& block = target->facts;
        // Inside a block, a pointer can belong to any part of a pool or structure.
        if (target->address != bare.address || block.kind != seek::BlockFacts::Kind::Heap ||
            block.offset != 0 || !block.release.empty() || !target->notes.isEmpty()) {
            co_return failure(reader.problems().join(u'\n'));
        }
        lengths.append({bare.rank, QString::number(block.bytes / bare.elementBytes)});
    }
    if (const auto groups = groupAnswers(lengths); groups.size() > 1) {
        co_return failure(u"The allocated lengths differ: %1. Give a range, as in p[0:n]."_s.arg(
            answerLines(groups).join(u", ")));
    }
    static const QRegularExpression kDesignator(uR"(^(?:[\w.:\[\]]|->)+$)"_s);
    co_return (pointer.contains(kDesignator) ? u"%1[0:%2]"_s : u"(%1)[0:%2]"_s)
        .arg(pointer, lengths.first().text);
}

} // namespace stopline::app
