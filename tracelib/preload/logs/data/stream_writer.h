// The library's end of one stream of the data log.
#pragma once

#include "tracelib/format/control/log_chunks.h"

namespace stopline::preload {

/// CallLogger owns one for each stream, and calls open() first. It has no lock of its own. It does not depend
/// on the agent: if that frees no chunk, the rank writes to the file itself.
class StreamWriter {
  public:
    void open(trace::DataControl& control, std::size_t stream);
    /// Returns 0 or an errno.
    int append(const std::byte* bytes, std::size_t size) {
        if (m_isPaused) [[unlikely]] {
            return 0;
        }
        if (size > m_room) [[unlikely]] {
            return appendInPieces(bytes, size);
        }
        copy(bytes, size);
        return 0;
    }
    [[nodiscard]] std::uint64_t length() const { return m_length; }
    /// A paused stream drops all bytes, and keeps its length.
    void setPaused(bool paused) { m_isPaused = paused; }
    [[nodiscard]] bool isPaused() const { return m_isPaused; }

  private:
    using Chunk = trace::StreamRing::Chunk;

    void copy(const std::byte* bytes, std::size_t size) {
        std::memcpy(m_start + m_used, bytes, size);
        m_used += size;
        m_room -= size;
        m_length += size;
        m_chunk->used.store(static_cast<std::uint32_t>(m_used), std::memory_order_release);
    }
    int appendInPieces(const std::byte* bytes, std::size_t size);
    void useLargeChunks();
    [[nodiscard]] bool hasLargeChunks() const { return m_set.chunkBytes == trace::LargeChunks::kBytes; }
    /// Returns the number of full chunks at which the rank wakes its agent.
    [[nodiscard]] std::size_t largeChunksPerTurn() const;
    /// Returns null if there is none.
    Chunk* freeChunk();
    /// Hands the current chunk over, and starts an empty one `skipped` bytes after its end.
    int turnChunk(std::size_t skipped = 0);
    void startChunk(Chunk& chunk);
    [[nodiscard]] int writeToFile(const std::byte* bytes, std::size_t size, std::uint64_t position) const;

    Chunk* m_chunk = nullptr;
    std::byte* m_start = nullptr;
    std::size_t m_used = 0;
    std::size_t m_room = 0;
    std::uint64_t m_length = 0;
    bool m_isPaused = false;

    trace::ChunkSet m_set;
    trace::StreamRing* m_ring = nullptr;
    trace::LargeChunks* m_offer = nullptr; ///< It is null once it has been taken up.
    std::size_t m_stream = 0;
    std::size_t m_usedLargeChunks = 0;
    bool m_agentIsLate = false;
    std::int32_t m_agent = 0;
    std::int32_t m_descriptor = 0;
};

} // namespace stopline::preload
