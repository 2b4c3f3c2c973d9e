// From the range of a scan to the windows that it replays.
#pragma once

#include "replay/protocol/scan_range.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::scan {

/// The part of the range that the history has before `stop`, which can have pending stops.
[[nodiscard]] seek::Window windowOf(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                    const seek::ScanRange& range, const seek::Mark& stop);

/// Splits a window at checkpoints and at the user's assignments. The earliest part comes first.
[[nodiscard]] std::vector<seek::Window> intervalsOf(seek::Inquiry& inquiry, const seek::Replays& replays,
                                                    const seek::Window& whole);

/// Adds a doubt, and returns true, if the history lacks the start of the range.
bool doubtLateStart(seek::Inquiry& inquiry, const seek::Replays& replays, const seek::ScanRange& range);

} // namespace stopline::scan
