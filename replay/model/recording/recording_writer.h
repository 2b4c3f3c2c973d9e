// Writes the file of a recording while the job runs (see recording_file.h for the format).
#pragma once

#include "replay/model/recording/image_space.h"
#include "replay/model/recording/recording_file.h"
#include "replay/model/recording/recording_reader.h"

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>

namespace stopline::replay {

/// Writes to a file of another name beside the target, which gets the target's name at the end: whoever opens
/// the target sees a finished recording, or the one before. A disk that is full ends the writing, not the
/// job: what could not be written is tried again by the next call. Not thread-safe.
class RecordingWriter {
  public:
    RecordingWriter() = default;
    ~RecordingWriter(); ///< a file that was not finished stays, under its other name
    RecordingWriter(const RecordingWriter&) = delete;
    RecordingWriter& operator=(const RecordingWriter&) = delete;

    /// Makes the file, for its owner alone. Empty, or why it cannot be made.
    [[nodiscard]] std::string open(const std::string& target);
    /// Gives it the permissions of an ordinary new file, but no more than the target had.
    void share() const;
    /// The name that the file has until finish(): the target's with ".part" behind. If an earlier file has that
    /// name, a number follows.
    [[nodiscard]] const std::string& partName() const { return m_part; }
    [[nodiscard]] bool hasUsualPartName() const { return m_part == m_target + ".part"; }
    /// Replaces the file that has the usual name. After a failure, the numbered name stays.
    void takeUsualPartName();

    /// Appends a chunk; false when there was no room for it (see fault()): the file is as before then.
    /// `position`: see ChunkHeader.
    bool add(ChunkType type, std::int32_t rank, std::string_view bytes, std::uint64_t position = 0);

    /// Appends a chunk to a finished recording. Returns an errno, or 0. After a failure the file is as before.
    [[nodiscard]] static int append(const std::string& path, ChunkType type, std::int32_t rank, std::string_view bytes);

    /// Leaves a hole for another process to fill. Other hosts can read the short `mark` when this returns.
    [[nodiscard]] std::optional<ImageSpace> addImageSpace(std::int32_t rank, std::uint64_t bytes, std::string_view mark);
    /// Gives the disk back what has been written there.
    void freeImageSpace(const ImageSpace& space) const;

    /// Appends chunks of the job that the reader joins.
    bool addInPieces(ChunkType type, std::string_view bytes);

    /// Appends what is new in a rank's image since the last call: whole blocks, and the parts that only grow.
    /// `last`: the rank has ended; the staging area is written as well. False when something did not fit;
    /// nothing is lost then as long as the image is given again.
    bool addImage(std::int32_t rank, const trace::RankImage& image, bool last);

    /// Where the blocks of a rank end that are written, as RankImage::blocksFrom counts: its image may let go of them.
    [[nodiscard]] std::uint64_t blocksWritten(std::int32_t rank) const;

    /// Takes one of trace::TraceSurvey::bookmarks. addImage() writes it after the block that it follows.
    void addBookmark(std::int32_t rank, std::string state);

    /// Gives the file the target's name. Empty, or why not: it then stays under its part name.
    [[nodiscard]] std::string finish();
    /// To be called before the last chunks: room that was kept back for them is given free.
    void releaseReserve();
    /// Goes on at the end of this open file, which must be a copy of the present one. False if it cannot.
    [[nodiscard]] bool continueIn(int copy);
    /// Removes the file; for a job that could not be started.
    void discard();

    /// What the system said when something could not be written, an errno; 0: nothing yet.
    [[nodiscard]] int fault() const { return m_fault; }
    [[nodiscard]] std::uint64_t bytesWritten() const { return m_size; }

  private:
    struct Written {
        std::size_t dictionary = 0;
        std::size_t comms = 0;
        std::size_t stops = 0;
        std::uint64_t nextEvent = 1;  ///< first event of the next block
        std::uint64_t blocks = 0;     ///< where that block was expected, as RankImage::blocksFrom counts
        std::uint64_t blockBytes = 0; ///< of blocks, in the file
        std::uint64_t stagedFrom = 0; ///< nextEvent when a staging area was last written
        friend bool operator==(const Written&, const Written&) = default;
    };
    bool addPart(ChunkType type, std::int32_t rank, const std::vector<std::byte>& part, std::size_t& from);
    bool addStart(std::int32_t rank, const trace::RankImage& image, Written& written);
    bool addBlocks(std::int32_t rank, const trace::RankImage& image, Written& written, bool last);
    bool write(const void* bytes, std::size_t count);

    std::map<std::int32_t, std::deque<std::string>> m_bookmarks; ///< They wait for their blocks.
    std::string m_target;
    std::string m_part;
    int m_fd = -1;
    int m_reserve = -1;    ///< room for the last chunks
    int m_endReserve = -1; ///< for the one that ends the file, and says what is missing
    int m_fault = 0;
    unsigned m_sharedMode = 0;
    std::uint64_t m_size = 0;
    std::map<std::int32_t, Written> m_written;
};

} // namespace stopline::replay
