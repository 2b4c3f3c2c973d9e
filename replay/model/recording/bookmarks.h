// Bookmarks let a reader begin late in a rank's trace, without passing over the earlier events.
#pragma once

#include "replay/model/recording/recording_reader.h"

namespace stopline::replay {

/// Follows the blocks of one rank as they are written, and decides where bookmarks go. The writer of a
/// recording owns it, and must pass it the blocks in their order.
class BookmarkMaker {
  public:
    /// Call it when the stream of blocks begins again after missing events. `image` has their matching state.
    void restart(const trace::RankImage& image);
    /// Takes the next whole blocks, after which `nextEvent` comes. Returns the matching state at their end if
    /// a bookmark is due, and otherwise nothing.
    [[nodiscard]] std::string_view follow(const trace::RankImage& image, std::string_view blocks,
                                          std::uint64_t nextEvent);

  private:
    trace::RankImage m_rest; ///< It holds the blocks since the last bookmark.
    std::uint64_t m_markedEvent = 0;
    bool m_stuck = false; ///< A block is damaged, so no later state is known.
};

/// Drops the rank's pieces before the last bookmark that precedes `event`. Without a usable one, nothing
/// changes.
void skipToBookmark(const std::string& path, RecordedRank& rank, std::uint64_t event);

} // namespace stopline::replay
