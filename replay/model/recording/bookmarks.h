// Bookmarks let a reader begin late in a rank's trace, without passing over the earlier events.
#pragma once

#include "replay/model/recording/recording_reader.h"

namespace stopline::replay {

/// Drops the rank's pieces before the last bookmark that precedes `event`. Without a usable one, nothing
/// changes.
void skipToBookmark(const std::string& path, RecordedRank& rank, std::uint64_t event);

} // namespace stopline::replay
