// Most codes cut their domain into a grid of boxes, in the order of the ranks. If that fits the values of
// both runs, it tells which elements are the same one.
#pragma once

#include "replay/analyses/comparison/sections/section_pool.h"

namespace stopline::compare {

/// The indices of one element in two pools.
struct ElementPair {
    std::size_t bad = 0;
    std::size_t good = 0;
};

/// Returns the elements that differ on the grids that fit best, the largest difference first, up to `most`.
/// The result is empty if no grids explain the `unmatched` values. `equal` judges two keys. `tick` is called
/// often, and may throw.
[[nodiscard]] std::vector<ElementPair>
differencesOnGrids(const SectionPool& good, const SectionPool& bad, std::size_t unmatched, std::size_t most,
                   const std::function<bool(std::uint64_t good, std::uint64_t bad)>& equal,
                   const std::function<void()>& tick);

} // namespace stopline::compare
