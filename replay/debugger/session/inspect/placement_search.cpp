#include "replay/debugger/session/inspect/placement_search.h"

#include "replay/debugger/session/inspect/block_borders.h"
#include "replay/debugger/session/inspect/global_bounds.h"
#include "replay/model/describe/words.h"

#include <set>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

struct GridCandidate {
    PlacementRequest request;
    WholeArrayPtr whole;
    BorderEvidence evidence;
};

/// All ways to write `ranks` as a product of so many factors.
std::vector<std::vector<qint64>> gridsOf(qint64 ranks, std::size_t dimensions) {
    if (dimensions == 1) {
        return {{ranks}};
    }
    std::vector<std::vector<qint64>> grids;
    for (qint64 last = 1; last <= ranks; ++last) {
        if (ranks % last == 0) {
            for (std::vector<qint64> grid : gridsOf(ranks / last, dimensions - 1)) {
                grid.push_back(last);
                grids.push_back(std::move(grid));
            }
        }
    }
    return grids;
}

bool haveSameFactors(std::vector<qint64> one, std::vector<qint64> other) {
    std::erase(one, 1);
    std::erase(other, 1);
    return std::ranges::is_permutation(one, other);
}

/// The different placements in which the blocks fit. The first is that of `asked`, whether it fits or not.
std::vector<GridCandidate> gridCandidates(const Arrays& arrays, const GridCandidate& asked,
                                          const PlacementFacts& facts) {
    std::vector<GridCandidate> candidates;
    std::set<std::vector<ArrayPoint>> known;
    const auto add = [&](const PlacementRequest& request, const WholeArrayPtr& whole) {
        std::vector<ArrayPoint> origins;
        std::ranges::transform(whole->blocks, std::back_inserter(origins), &ArrayBlock::origin);
        if (known.insert(origins).second) {
            candidates.push_back({request, whole, whole->fits ? examineBorders(*whole) : BorderEvidence()});
        }
    };
    add(asked.request, asked.whole);
    for (const std::vector<qint64>& grid : gridsOf(facts.ranks.size(), asked.whole->dimensions)) {
        if (facts.cartesian && facts.cartesian->members.size() == facts.ranks.size() &&
            !haveSameFactors(grid, facts.cartesian->extents)) {
            continue;
        }
        for (const bool transposed : {false, true}) {
            const PlacementRequest request{gridText(grid), {}, asked.request.ghosts, transposed};
            if (const auto whole = placeArrays(arrays, request, facts); whole && whole.value()->fits) {
                add(request, whole.value());
            }
        }
    }
    return candidates;
}

/// Null unless one has more confirmed borders than all others.
const GridCandidate* confirmedByGhosts(const std::vector<GridCandidate>& candidates) {
    const auto confirmed = [](const GridCandidate& one) { return one.evidence.confirmed; };
    const auto best = std::ranges::max_element(candidates, {}, confirmed);
    return confirmed(*best) > 0 && std::ranges::count(candidates, confirmed(*best), confirmed) == 1 ? &*best
                                                                                                    : nullptr;
}

/// Null unless the values of all others jump much more at the borders.
const GridCandidate* clearlySmoothest(const std::vector<GridCandidate>& candidates) {
    constexpr double kClearFactor = 2;
    const auto best = std::ranges::find_if(candidates, [&](const GridCandidate& one) {
        return one.whole->fits && std::ranges::all_of(candidates, [&](const GridCandidate& other) {
                   return &other == &one || !other.whole->fits ||
                          other.evidence.jump > kClearFactor * one.evidence.jump;
               });
    });
    return best != candidates.end() ? &*best : nullptr;
}

/// One for each subscript; empty if none is confirmed. An axis without evidence gets the width of another one
/// if it is divided too, or if both begin at the same subscript below 1.
QString ghostWidthsOf(const GridCandidate& candidate) {
    const WholeArray& whole = *candidate.whole;
    const ArrayPoint& found = candidate.evidence.ghosts;
    const auto model = std::size_t(std::ranges::max_element(found) - found.begin());
    if (found[model] == 0) {
        return {};
    }
    const QVector<ArrayLayout::Axis> ranges = rangesOf(*whole.blocks.front().data);
    QStringList widths;
    for (std::size_t subscript = 0; subscript < whole.dimensions; ++subscript) {
        const std::size_t axis = whole.subscriptOf(subscript);
        const ArrayLayout::Axis& range = ranges[qsizetype(axis)];
        const bool alike =
            whole.extent[axis] > whole.blocks.front().extent[axis] ||
            (whole.fortran && range.first < 1 && range.first == ranges[qsizetype(model)].first);
        const qint64 guess = alike && range.length > 2 * found[model] ? found[model] : 0;
        widths << QString::number(found[axis] != 0 ? found[axis] : guess);
    }
    return widths.count(widths.first()) == widths.size() ? widths.first() : widths.join(u',');
}

/// About the ghost cells of the chosen grid. `request` has the widths that are used.
QString ghostDoubt(const GridCandidate& chosen, const PlacementRequest& request) {
    const BorderEvidence& evidence = chosen.evidence;
    const ArrayBlock& block = chosen.whole->blocks.front();
    for (std::size_t axis = 0; axis < chosen.whole->dimensions; ++axis) {
        if (block.ghosts[axis] != 0 && evidence.ghosts[axis] != 0 &&
            block.ghosts[axis] != evidence.ghosts[axis]) {
            return u"The values show the ghost width %1."_s.arg(ghostWidthsOf(chosen));
        }
        if (const qint64 first = rangesOf(*block.data)[qsizetype(axis)].first;
            request.ghosts.isEmpty() && chosen.whole->fortran && first < 1 &&
            chosen.whole->extent[axis] > block.extent[axis]) {
            return u"A subscript begins at %1. Give a ghost width if the blocks have ghost cells."_s.arg(
                first);
        }
    }
    return evidence.unequal ? u"The ghost cells between ranks %1 and %2 differ from the neighbour's cells. "
                              u"They are out of "
                              u"date, or these ranks are no neighbours."_s.arg(
                                  rankText(evidence.unequal->first), rankText(evidence.unequal->second))
                            : QString();
}

} // namespace

Result<WholeArrayPtr> fitArrays(const Arrays& arrays, const PlacementRequest& request,
                                const PlacementFacts& facts) {
    if (auto bounded = request == PlacementRequest() ? placeByBounds(arrays) : std::nullopt) {
        return WholeArrayPtr(std::make_shared<WholeArray>(std::move(*bounded)));
    }
    Result<WholeArrayPtr> asked = placeArrays(arrays, request, facts);
    if (!asked || !request.offsets.isEmpty() || asked.value()->blocks.size() == 1) {
        return asked;
    }
    const std::vector<GridCandidate> candidates = gridCandidates(arrays, {request, asked.value(), {}}, facts);
    const GridCandidate* first = &candidates.front();
    const GridCandidate* confirmed = confirmedByGhosts(candidates);
    // Smoothness alone cannot choose among all grids, because a field is often constant at its edges.
    const GridCandidate* best =
        confirmed == nullptr && facts.cartesian ? clearlySmoothest(candidates) : confirmed;
    const bool isGiven = !request.grid.isEmpty() || request.transposed;
    const GridCandidate* chosen = isGiven || best == nullptr ? first : best;

    PlacementRequest used = chosen->request;
    used.ghosts = request.ghosts.isEmpty() ? ghostWidthsOf(*chosen) : request.ghosts;
    Result<WholeArrayPtr> placed = placeArrays(arrays, used, facts);
    if (!placed) {
        return asked;
    }
    WholeArray whole = *placed.value();
    if (chosen == confirmed && whole.fits) {
        whole.doubts.clear();
    }
    if (used.ghosts != request.ghosts) {
        whole.placement += u", ghost "_s + used.ghosts;
    }
    if (chosen != first || used.ghosts != request.ghosts) {
        whole.placement += u" (found from the values)"_s;
        whole.found = used;
    }
    if (confirmed != nullptr && chosen != confirmed) {
        whole.doubts << u"The ghost cells show another layout: %1."_s.arg(confirmed->whole->placement);
    } else if (!isGiven && best == nullptr && whole.doubts.isEmpty() && candidates.size() > 1) {
        whole.doubts << u"The values do not show which subscripts this grid divides, so the blocks may be "
                        u"misplaced. Give a grid or offsets."_s;
    } else if (const QString doubt = ghostDoubt(*chosen, used); !doubt.isEmpty()) {
        whole.doubts << doubt;
    }
    return WholeArrayPtr(std::make_shared<WholeArray>(std::move(whole)));
}

} // namespace stopline::replay
