// Finds the call of one rank that corresponds to a call of another, from their call sites alone.
#pragma once

#include <cstdint>
#include <span>

namespace stopline::replay {

/// The calls of a rank from a collective up to the next one that it shares with the other rank. Each is the
/// number of its call site.
using SiteSequence = std::span<const std::uint32_t>;

/// The result of matchCall(). Its indices into the other rank's sequence can lie beyond the end, if that rank
/// has not come so far.
struct CallMatch {
    std::size_t call = 0;
    bool sameSite = true;  ///< If false, the rank has no such call there, and `call` is an earlier one.
    std::size_t first = 0; ///< The true counterpart lies in [first, last].
    std::size_t last = 0;
    std::size_t ownAnchor = 0; ///< This is the own call that corresponds to `first`.
};

/// A site is steady if both ranks call it equally often, such as the MPI_Waitall of a halo exchange. The
/// match counts calls from the last steady one. `complete` means that both sequences end at the next
/// collective.
[[nodiscard]] CallMatch matchCall(SiteSequence own, std::size_t call, SiteSequence other, bool complete);

} // namespace stopline::replay
