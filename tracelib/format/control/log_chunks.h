// The chunks in which the data log passes from the library to the agent. A stream starts with the small
// chunks of its StreamRing. A busy one moves on to large chunks, which are huge pages if the kernel allows
// it: a direct write from those costs almost no processor time.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"

namespace stopline::trace {

/// The memory behind LargeChunks. Only the chunks that have been used occupy any.
struct LargeChunkData {
    std::byte bytes[LargeChunks::kCount][LargeChunks::kBytes];
};

/// Chunks of one size. A chunk holds bytes from one block of the file, at their offset in that block.
struct ChunkSet {
    std::span<StreamRing::Chunk> chunks;
    std::byte* data = nullptr;
    std::size_t chunkBytes = 0;

    [[nodiscard]] static ChunkSet smallOf(StreamRing& ring) {
        return {ring.chunks, reinterpret_cast<std::byte*>(ring.data), StreamRing::kChunkBytes};
    }
    /// Returns a stream's part of `count` large chunks, with the index of its first one.
    [[nodiscard]] static constexpr std::pair<std::size_t, std::size_t> largeRange(std::size_t stream,
                                                                                  std::size_t count) {
        constexpr std::size_t kForCalls = LargeChunks::kFewest / 2;
        return stream == kCallStream
                   ? std::pair<std::size_t, std::size_t>(0, kForCalls)
                   : std::pair(kForCalls,
                               std::clamp(count, LargeChunks::kFewest, LargeChunks::kCount) - kForCalls);
    }

    [[nodiscard]] std::byte* addressOf(const StreamRing::Chunk& chunk, std::uint64_t position) const {
        return data + static_cast<std::size_t>(&chunk - chunks.data()) * chunkBytes + position % chunkBytes;
    }
    /// Returns the number of bytes from this position to the end of its chunk.
    [[nodiscard]] std::size_t roomAt(std::uint64_t position) const {
        return chunkBytes - position % chunkBytes;
    }
};

} // namespace stopline::trace
