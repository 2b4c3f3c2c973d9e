#include "tracelib/preload/logs/data/stream_writer.h"

#include "tracelib/format/logs/log_file.h"
#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/base/kernel.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <sys/resource.h>

namespace stopline::preload {

using trace::StreamRing;

void StreamWriter::open(StreamRing& ring, std::int32_t agent) {
    m_ring = &ring;
    m_agent = agent;
    m_descriptor = ring.descriptor;
    ring.chunks[0].state.store(StreamRing::ChunkState::Filling, std::memory_order_release);
}

int StreamWriter::writeToFile(const std::byte* bytes, std::size_t size, std::uint64_t position) const {
    rlimit limit{};
    if (kernel(SYS_prlimit64, 0, RLIMIT_FSIZE, 0, &limit) == 0 &&
        trace::fileBytesOf(position + size, m_ring->ringBytes) > limit.rlim_cur) {
        return EFBIG; // the write would raise SIGXFSZ
    }
    const long file = reopenDescriptor(m_agent, m_descriptor, O_WRONLY | O_CLOEXEC);
    int error = file < 0 ? static_cast<int>(-file) : 0;
    trace::LogOutput output(file, m_ring->route, [](auto... arguments) { return kernel(arguments...); });
    trace::forEachFilePart(position, size, m_ring->ringBytes,
                           [&](std::uint64_t offset, std::uint64_t done, std::uint64_t part) {
                               error = error != 0 ? error : output.write(bytes + done, part, offset);
                           });
    kernel(SYS_close, file);
    return error;
}

/// Hands the current chunk over and leaves an empty one.
int StreamWriter::turnChunk() {
    using State = StreamRing::ChunkState;
    StreamRing::Chunk& current = m_ring->chunks[m_chunk];
    // The lowest free chunk is the most likely to be in the cache.
    auto* next = std::ranges::find_if(m_ring->chunks, [](const StreamRing::Chunk& chunk) {
        return chunk.state.load(std::memory_order_acquire) == State::Free;
    });
    int error = 0;
    if (next == std::end(m_ring->chunks)) {
        error = writeToFile(m_ring->data[m_chunk] + m_start, m_used, m_length - m_used);
        next = &current;
    } else {
        current.state.store(State::Full, std::memory_order_release);
        m_chunk = static_cast<std::size_t>(next - m_ring->chunks);
        if (m_chunk == StreamRing::kChunks / 4) {
            kernel(SYS_kill, m_agent, SIGCHLD);
        }
    }
    m_used = 0;
    next->used.store(0, std::memory_order_release);
    next->state.store(State::Filling, std::memory_order_release);
    return error;
}

int StreamWriter::alignFor(const std::byte* bytes, std::size_t size) {
    if (size <= StreamRing::kChunkBytes || m_ring->ringBytes != 0) {
        return 0;
    }
    const int error = m_used > 0 ? turnChunk() : 0;
    m_length += (reinterpret_cast<std::uintptr_t>(bytes) - m_length) % trace::kDirectAlignment;
    return error;
}

int StreamWriter::append(const std::byte* bytes, std::size_t size) {
    if (m_used > 0 && m_used + size > StreamRing::kChunkBytes) [[unlikely]] {
        if (const int error = turnChunk(); error != 0) {
            return error;
        }
    }
    const std::uint64_t position = m_length;
    m_length += size;
    if (size > StreamRing::kChunkBytes) {
        return writeToFile(bytes, size, position); // one copy instead of two
    }
    StreamRing::Chunk& chunk = m_ring->chunks[m_chunk];
    if (m_used == 0) {
        chunk.position.store(position, std::memory_order_seq_cst);
        m_start = StreamRing::startOf(position);
    }
    std::memcpy(m_ring->data[m_chunk] + m_start + m_used, bytes, size);
    m_used += size;
    chunk.used.store(static_cast<std::uint32_t>(m_used), std::memory_order_release);
    return 0;
}

} // namespace stopline::preload
