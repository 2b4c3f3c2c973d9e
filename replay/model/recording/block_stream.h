#pragma once

#include "replay/model/recording/file_bytes.h"
#include "replay/model/recording/recording_reader.h"

#include <span>

namespace stopline::replay {

/// Brings the blocks of one rank from the file into its image, one piece at a time. The code that decodes the
/// rank owns it. The file, the pieces and the image must outlive it.
class BlockStream {
  public:
    BlockStream(FileBytes& file, std::span<const BlockPiece> pieces, trace::RankImage& image);

    /// Returns true if the image has the last piece, and the staged events that follow it.
    [[nodiscard]] bool atEnd() const { return m_pieces.empty(); }
    /// Releases the blocks before `consumed` (see trace::RankReader::blocksRead()) and appends the next
    /// piece, if there is one. Returns why the file cannot be read, or an empty string.
    [[nodiscard]] std::string advance(std::uint64_t consumed);

  private:
    void setStagedIds(std::uint32_t bytes);

    FileBytes& m_file;
    std::span<const BlockPiece> m_pieces;
    trace::RankImage& m_image;
    std::uint32_t m_stagedIds = 0;
};

/// Removes the unused middle of the staging area. The whole areas of a large job would take gigabytes.
void dropUnusedStaging(trace::RankImage& image);

} // namespace stopline::replay
