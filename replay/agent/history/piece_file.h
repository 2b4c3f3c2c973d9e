#pragma once

#include "replay/protocol/history/history_protocol.h"

namespace stopline::agent {

/// One rank's pieces in the file of images that the ranks of a host share. Lustre gives a file with O_APPEND
/// one stripe, and locks all of it for each write, so each rank writes at places that it has reserved. A
/// batch system counts the page cache as memory of the job, so only a few pieces stay there.
///
/// The writer of a set's image owns it. All members throw HistoryError.
class PieceFile {
  public:
    struct Sizes {
        std::uint64_t privateBytes = 0;
        std::uint64_t sharedBytes =
            0; ///< This is a limit, because other ranks can have written these pieces.
    };
    PieceFile(const history::RankSettings& settings, std::uint64_t set, Sizes sizes);

    // These return the place of the piece.
    ImageRange addPrivate(std::string_view bytes);
    ImageRange addShared(std::string_view bytes);
    void finish();

  private:
    [[nodiscard]] ImageRange reserve(std::uint64_t bytes);
    ImageRange write(std::string_view bytes, ImageRange& room);
    void evictNext();

    history::HistoryFolder m_folder;
    std::int32_t m_rank;
    history::SetFile m_states;
    std::string m_path;
    FileDescriptor m_file;
    std::uint64_t m_sharedLimit;
    std::uint64_t m_sharedBytes = 0; ///< It has written so many.
    // The reservations have been read up to this offset in the file of states, and have this sum.
    std::uint64_t m_readOffset = 0;
    std::uint64_t m_reservedBytes = 0;
    ImageRange m_privateRoom;
    ImageRange m_sharedRoom;
    std::vector<ImageRange> m_pieces;
    std::size_t m_evicted = 0;
};

} // namespace stopline::agent
