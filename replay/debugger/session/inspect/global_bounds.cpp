#include "replay/debugger/session/inspect/global_bounds.h"

#include "replay/debugger/session/inspect/array_placement.h"

#include <map>
#include <set>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

struct SubscriptSpan {
    qint64 first = 0;
    qint64 end = 0;

    friend auto operator<=>(const SubscriptSpan&, const SubscriptSpan&) = default;
};

/// How the ranks divide one subscript.
struct AxisDivision {
    std::map<SubscriptSpan, SubscriptSpan> owned; ///< by the declared bounds
    qint64 ghostWidth = 0;
    bool hasOddOverlap = false;

    /// Gives each neighbour half of their common cells. False if the bounds leave a gap, or lie nearly on top
    /// of each other, as local ones do.
    bool splitOverlaps() {
        for (auto low = owned.begin(), high = std::next(low); high != owned.end(); low = high++) {
            const qint64 overlap = low->first.end - high->first.first;
            const qint64 shift =
                std::min(high->first.first - low->first.first, high->first.end - low->first.end);
            if (overlap < 0 || overlap > 2 * shift) {
                return false;
            }
            low->second.end = high->second.first = high->first.first + overlap / 2;
            ghostWidth = std::max(ghostWidth, overlap / 2);
            hasOddOverlap = hasOddOverlap || overlap % 2 != 0;
        }
        return true;
    }

    /// The outer cells are ghosts only if the subscripts would begin at 1 without them.
    bool dropOuterGhosts(qint64 width) {
        SubscriptSpan& lowest = owned.begin()->second;
        SubscriptSpan& highest = owned.rbegin()->second;
        const bool hasGhosts = width > 0 && lowest.first + width == 1 && lowest.end > 1 &&
                               highest.end - width > std::max<qint64>(highest.first, 1);
        if (hasGhosts) {
            lowest.first += width;
            highest.end -= width;
        }
        return hasGhosts;
    }
};

using DeclaredBounds = std::vector<SubscriptSpan>;

/// Empty unless it is a Fortran slice with elements and without a step.
DeclaredBounds declaredBoundsOf(const ArrayData& array) {
    DeclaredBounds bounds;
    for (const ArrayLayout::Axis& range : rangesOf(array)) {
        if (!array.layout().fortran || range.step != 1 || range.length < 1) {
            return {};
        }
        bounds.push_back({range.first, range.first + range.length});
    }
    return bounds;
}

/// Empty unless each rank has a place of its own.
std::vector<AxisDivision> divisionsOf(const Arrays& arrays) {
    std::vector<AxisDivision> axes(declaredBoundsOf(*arrays.first()).size());
    std::set<DeclaredBounds> taken;
    for (const auto& array : arrays) {
        const DeclaredBounds bounds = declaredBoundsOf(*array);
        if (bounds.size() != axes.size() || !taken.insert(bounds).second) {
            return {};
        }
        for (std::size_t axis = 0; axis < axes.size(); ++axis) {
            axes[axis].owned.emplace(bounds[axis], bounds[axis]);
        }
    }
    return std::ranges::all_of(axes, &AxisDivision::splitOverlaps) ? axes : std::vector<AxisDivision>();
}

ArrayBlock ownedBlockOf(const std::shared_ptr<const ArrayData>& array,
                        const std::vector<AxisDivision>& axes) {
    const DeclaredBounds bounds = declaredBoundsOf(*array);
    ArrayBlock block{array};
    for (std::size_t axis = 0; axis < axes.size(); ++axis) {
        const SubscriptSpan own = axes[axis].owned.at(bounds[axis]);
        block.origin[axis] = own.first;
        block.extent[axis] = own.end - own.first;
        block.ghosts[axis] = own.first - bounds[axis].first;
        block.upperGhosts[axis] = bounds[axis].end - own.end;
    }
    return block;
}

} // namespace

std::optional<WholeArray> placeByBounds(const Arrays& arrays) {
    std::vector<AxisDivision> axes = arrays.size() > 1 ? divisionsOf(arrays) : std::vector<AxisDivision>();
    WholeArray whole;
    if (axes.empty() || axes.size() > whole.extent.size()) {
        return std::nullopt;
    }
    whole.fortran = true;
    whole.dimensions = axes.size();
    whole.placement = u"placed by its bounds"_s;
    const qint64 widest = std::ranges::max_element(axes, {}, &AxisDivision::ghostWidth)->ghostWidth;
    bool dropsCells = false;
    for (std::size_t axis = 0; axis < axes.size(); ++axis) {
        AxisDivision& division = axes[axis];
        dropsCells |= division.dropOuterGhosts(division.owned.size() > 1 ? division.ghostWidth : widest);
        whole.origin[axis] = division.owned.begin()->second.first;
        whole.extent[axis] = division.owned.rbegin()->second.end - whole.origin[axis];
    }
    if (dropsCells) {
        whole.doubts
            << u"The cells below subscript 1, and as many at the other end, are left out as ghost cells. "
               u"`ghost 0` shows all cells."_s;
    }
    if (std::ranges::any_of(axes, &AxisDivision::hasOddOverlap)) {
        whole.doubts
            << u"The bounds do not tell which rank owns the cells on a border. Those of the block with "
               u"the higher subscripts are shown."_s;
    }
    for (const auto& array : arrays) {
        whole.blocks.push_back(ownedBlockOf(array, axes));
    }
    return whole;
}

} // namespace stopline::replay
