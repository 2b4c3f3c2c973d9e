#pragma once

#include "replay/seeker/numbers/sample_streams.h"
#include "replay/seeker/search/history_search.h"

namespace stopline::numbers {

/// Replays the segments from `first` up to, but without, `end` with all threads on translated code. Heap
/// addresses are those of the first segment's checkpoint.
void replaySampled(seek::Inquiry& inquiry, const seek::HistorySearch& search, std::uint64_t first,
                   std::uint64_t end, SampleReader& reader);

} // namespace stopline::numbers
