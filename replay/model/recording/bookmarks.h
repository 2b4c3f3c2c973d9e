// Bookmarks let a reader begin late in a rank's trace, without passing over the earlier events.
#pragma once

#include "replay/model/recording/file_bytes.h"
#include "replay/model/recording/recording_reader.h"

namespace stopline::replay {

/// Drops the rank's pieces before the last bookmark that precedes `event`. Without a usable one, nothing
/// changes.
void skipToBookmark(FileBytes& file, RecordedRank& rank, std::uint64_t event);

/// Moves the rank's latest blocks from the file into its image, with at least `most` events if it has them.
/// Returns why the file cannot be read, or an empty string.
[[nodiscard]] std::string readLatestBlocks(FileBytes& file, RecordedRank& rank, std::uint64_t most);

} // namespace stopline::replay
