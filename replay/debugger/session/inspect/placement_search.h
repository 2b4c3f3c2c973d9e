// Finds the grid and the ghost widths of a whole array from its values.
#pragma once

#include "replay/debugger/session/inspect/array_placement.h"

namespace stopline::replay {

/// As placeArrays(), but the values supply what the request leaves open. MPI does not know which subscripts a
/// grid divides. The result has a doubt if the values contradict its placement, or cannot decide it.
[[nodiscard]] Result<WholeArrayPtr> fitArrays(const Arrays& arrays, const PlacementRequest& request,
                                              const PlacementFacts& facts);

} // namespace stopline::replay
