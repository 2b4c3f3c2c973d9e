#include "replay/debugger/session/inspect/array_differences.h"

#include "gdbmi/base/tasks/task_group.h"
#include "replay/model/describe/words.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr qint64 kElementsPerTurn = 100'000;

bool isSameNumber(double one, double other) {
    return one == other || (std::isnan(one) && std::isnan(other));
}

/// The cells of an owner that another block mirrors along one axis.
struct MirroredCells {
    ArrayPoint first{};
    ArrayPoint length{};

    MirroredCells(const ArrayBlock& block, const ArrayBlock& owner, std::size_t along) {
        for (std::size_t axis = 0; axis < first.size(); ++axis) {
            const qint64 begin = block.origin[axis] - (axis == along ? block.ghosts[axis] : 0);
            const qint64 end = begin + (axis == along ? block.lengthWithGhosts(axis) : block.extent[axis]);
            first[axis] = std::max(begin, owner.origin[axis]);
            length[axis] =
                std::max<qint64>(0, std::min(end, owner.origin[axis] + owner.extent[axis]) - first[axis]);
        }
    }
    [[nodiscard]] qint64 count() const { return length[0] * length[1] * length[2]; }
    [[nodiscard]] ArrayPoint at(qint64 index) const {
        const qint64 row = index / length[0];
        return {first[0] + index % length[0], first[1] + row % length[1], first[2] + row / length[1]};
    }
};

void compareGhost(const WholeArray& whole, const ArrayCell& ghost, const ArrayCell& owned,
                  StaleGhosts& stale) {
    constexpr std::size_t kMostPoints = 1'000'000;
    if (isSameNumber(ghost.block->data->value(ghost.element()), owned.block->data->value(owned.element()))) {
        return;
    }
    if (stale.count++ == 0) {
        stale.first = u"%1 is %2 on rank %3, but %4 on rank %5"_s.arg(
            whole.label(ghost.point), ghost.text(), rankText(ghost.block->data->rank()), owned.text(),
            rankText(owned.block->data->rank()));
    }
    if (stale.points.size() < kMostPoints) {
        stale.points.push_back(ghost.point);
    }
}

} // namespace

Task<WholeArrayPtr> subtractArrays(WholeArrayPtr whole, Arrays subtrahends) {
    const auto result = std::make_shared<WholeArray>(*whole);
    for (ArrayBlock& block : result->blocks) {
        const ArrayData& own = *block.data;
        const auto other = std::ranges::find(subtrahends, own.rank(), &ArrayData::rank);
        if (other == subtrahends.end() || (*other)->layout().shapeText() != own.layout().shapeText()) {
            co_return failure(u"rank %1 has no array of the same shape there"_s.arg(rankText(own.rank())));
        }
        ArrayLayout layout = own.layout();
        layout.element = ArrayLayout::Element::Real;
        layout.size = sizeof(double);
        const auto difference = std::make_shared<ArrayData>(own.rank(), layout);
        while (difference->count() < own.count()) {
            std::vector<double> values;
            for (qint64 i = difference->count(); i < own.count() && std::ssize(values) < kElementsPerTurn;
                 ++i) {
                const double theirs = (*other)->value(i);
                values.push_back(isSameNumber(own.value(i), theirs) ? 0 : own.value(i) - theirs);
            }
            difference->append(reinterpret_cast<const char*>(values.data()), std::ssize(values));
            co_await nextTurn();
        }
        block.data = difference;
    }
    co_return WholeArrayPtr(result);
}

Task<StaleGhosts> findStaleGhosts(WholeArrayPtr whole) {
    StaleGhosts stale;
    qint64 compared = 0;
    for (const ArrayBlock& block : whole->blocks) {
        for (const ArrayBlock& owner : whole->blocks) {
            for (std::size_t axis = 0; axis < whole->dimensions && !block.overlaps(owner); ++axis) {
                const MirroredCells cells(block, owner, axis);
                for (qint64 i = 0; i < cells.count(); ++i) {
                    compareGhost(*whole, {&block, cells.at(i)}, {&owner, cells.at(i)}, stale);
                    if (++compared % kElementsPerTurn == 0) {
                        co_await nextTurn();
                    }
                }
            }
        }
    }
    co_return stale;
}

} // namespace stopline::replay
