// The bits in the `base` of an EffectKind::Neighbors.
#pragma once

#include <cstdint>

namespace stopline::trace {

inline constexpr std::uint32_t kCartesianNeighbors = 1;
/// Each neighbour's block is an effect of its own, and those of MPI_PROC_NULL are left out.
inline constexpr std::uint32_t kOnlyPresentNeighbors = 2;

} // namespace stopline::trace
