// The agent's end of a rank's data log: two unnamed, sparse files, filled from the memory rings.
#pragma once

#include "gdbmi/base/process/shared_block.h"
#include "replay/protocol/rewind_protocol.h"
#include "replay/protocol/search_requests.h"
#include "replay/protocol/seek_protocol.h"
#include "tracelib/format/control/log_chunks.h"

#include <array>
#include <optional>

namespace stopline::agent {

/// A LoggedRank or a RestoredCut owns it, and the control block must outlive it. A file error ends the log;
/// see DataControl::limit.
class DataLogFiles {
  public:
    explicit DataLogFiles(trace::DataControl& control) : m_control(control) {}
    ~DataLogFiles();
    DataLogFiles(const DataLogFiles&) = delete;
    DataLogFiles& operator=(const DataLogFiles&) = delete;

    void create(const std::string& directory);
    /// Call it before the rank starts. Returns how many bytes of log the budget can keep: without hole
    /// punching each stream becomes a ring of half its size.
    std::uint64_t fitInto(std::uint64_t budget);
    /// Lets a rank that logs much use up to so much memory for it. Call it after fitInto().
    void offerLargeChunks(std::uint64_t bytes);
    [[nodiscard]] bool wraps() const { return m_ringBytes != 0; }
    /// Takes one stream of a stored log instead.
    void openStored(std::size_t stream, const std::string& path);

    /// Writes the full chunks.
    void spill();
    /// Writes everything, and returns the position up to which the files can be replayed.
    trace::LogPosition flush();
    [[nodiscard]] trace::LogPosition end() const;

    [[nodiscard]] std::string read(std::size_t stream, ContentRange range) const;
    [[nodiscard]] seek::Answer answer(const seek::LogRequest& query);
    void write(std::size_t stream, std::uint64_t position, std::string_view bytes);
    /// Makes the file of a stream at least so long.
    void extend(std::size_t stream, std::uint64_t bytes);
    /// False once the bytes from this position on have been discarded or overwritten.
    [[nodiscard]] bool stillHas(std::size_t stream, std::uint64_t position) const;
    void discard(std::size_t stream, ContentRange range);
    void discardBefore(const trace::LogPosition& position);
    /// Ends the log because of this errno.
    void fail(int error);
    /// Frees all space of a log that has ended, also without hole punching.
    void discardAll();
    /// False if nothing has been written since discardAll().
    [[nodiscard]] bool canDiscardMore() const { return diskBytes() > m_leftBytes; }
    [[nodiscard]] std::uint64_t diskBytes() const;

    /// The sends and point-to-point receives logged since the last call.
    std::vector<LoggedMessage> takeMessages();

  private:
    void adopt(std::size_t stream, int file);
    [[nodiscard]] std::array<trace::ChunkSet, 2> chunksOf(std::size_t stream) const;
    void writeAt(std::size_t stream, std::uint64_t position, std::string_view bytes);

    trace::DataControl& m_control;
    int m_files[trace::kDataStreams] = {-1, -1};
    /// The same files, opened again. A direct write sets O_DIRECT, which would fail concurrent reads.
    int m_outputs[trace::kDataStreams] = {-1, -1};
    std::optional<process::SharedBlock<trace::LargeChunkData>> m_largeData;
    std::uint64_t m_ringBytes = 0;
    trace::LogPosition m_first;
    /// A flushed part of a chunk is not written again, because its messages may have been dropped since.
    trace::LogPosition m_flushed;
    std::uint64_t m_listed = 0;
    std::uint64_t m_leftBytes = 0; ///< The bytes that remained on the disk after discardAll().
};

} // namespace stopline::agent
