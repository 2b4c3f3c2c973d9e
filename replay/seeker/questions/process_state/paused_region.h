#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"
#include "replay/seeker/questions/process_state/process_view.h"

namespace stopline::verify {

/// Stands for a place of the live rank that no replay can find. Each word has its live value at some moment
/// of a faithful replay of this stretch.
struct PausedRegion {
    seek::Mark start;
    seek::Mark end; ///< one hop after the start
    bool isParallel = true;

    /// From the first visit of the main thread's instruction to the end of its segment.
    [[nodiscard]] static std::optional<PausedRegion> ofLoop(const seek::HistorySearch& search,
                                                            const seek::Mark& present);
    /// The parallel region of the main thread. Nothing unless it lies in the segment of `present`.
    [[nodiscard]] static std::optional<PausedRegion> find(const seek::HistorySearch& search,
                                                          ProcessView& live, const seek::Mark& present);
};

} // namespace stopline::verify
