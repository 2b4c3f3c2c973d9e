#pragma once

#include "replay/seeker/search/history_search.h"
#include "replay/seeker/verify/process_view.h"

namespace stopline::verify {

/// The parallel region in which the main thread of the live rank stands. No replay has all threads at their
/// live places, but each finished store is in the memory at the region's end, and each other word at its
/// start.
struct PausedRegion {
    seek::Mark start;
    seek::Mark end;

    /// Nothing unless the whole region lies in the segment of `present`.
    [[nodiscard]] static std::optional<PausedRegion> find(const seek::HistorySearch& search,
                                                          ProcessView& live, const seek::Mark& present);
};

} // namespace stopline::verify
