// Finds the cell whose change differs most from those of its neighbours.
#pragma once

#include "replay/debugger/session/inspect/whole_array.h"

#include <span>

namespace stopline::replay {

/// Returns how far the change of `element` lies outside the range of its neighbours' changes. A front or a
/// smooth wave has similar neighbours, and a single wrong write has none. Diagonal neighbours and ghost cells
/// count too. `changes` has all elements of the block. The result is 0 if it would not exceed `threshold`,
/// and infinite for a NaN.
[[nodiscard]] double isolationOf(const ArrayBlock& block, std::span<const double> changes, qint64 element,
                                 double threshold);

} // namespace stopline::replay
