// Decodes a rank's trace on its own host, so that the recorder only has to copy the compressed blocks.
#pragma once

#include "tracelib/reader/reader.h"

#include <set>
#include <string_view>

namespace stopline::trace {

/// The facts of some blocks that the file of a recording needs.
struct TraceSurvey {
    /// Each is a packStart() at the end of a block. A reader can begin there, without the earlier events.
    std::vector<std::string> bookmarks;
    /// These call sites may be missing from the dictionary. Each is reported once.
    std::vector<std::uint64_t> sites;
};

/// Follows the blocks of one rank as they are sent. The agent of a recorded rank owns it.
class TraceSurveyor {
  public:
    /// The parts are as in RankImage. The dictionary is whole, and the last block may be cut off.
    struct Piece {
        std::string_view header;
        std::string_view dictionary;
        std::string_view blocks;
        /// It is empty unless the blocks before this piece were overwritten.
        std::string_view start = {};
    };

    explicit TraceSurveyor(bool makesBookmarks) : m_makesBookmarks(makesBookmarks) {}
    /// Each piece must continue the one before it, or have a start.
    [[nodiscard]] TraceSurvey follow(const Piece& piece);

  private:
    void findSites(const Piece& piece, std::span<const std::byte> blocks, TraceSurvey& survey);
    void placeBookmark(const Piece& piece, std::span<const std::byte> blocks, TraceSurvey& survey);

    bool m_makesBookmarks;
    std::vector<std::byte> m_cutBlock;
    std::uint64_t m_nextEvent = 1;
    std::set<std::uint64_t> m_sites;
    RankImage m_unmarked; ///< It holds the blocks since the last bookmark.
    std::uint64_t m_markedEvent = 0;
    bool m_isStateLost = false; ///< A block is damaged, so no later matching state is known.
};

} // namespace stopline::trace
