#include "tracelib/preload/logs/data/stream_writer.h"

#include "tracelib/files/disk_space.h"
#include "tracelib/format/logs/log_file.h"
#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/base/aside.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/base/kernel.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <sys/resource.h>
#include <utility>

namespace stopline::preload {

using trace::StreamRing;

namespace {

/// Linux 6.1 does this for shared memory whatever its settings for huge pages are, unless they deny them.
bool makeHugePage(std::byte* chunk) {
    constexpr int kCollapse = 25;                  // MADV_COLLAPSE
    *static_cast<volatile std::byte*>(chunk) = {}; // it needs one present page
    return kernel(SYS_madvise, chunk, trace::LargeChunks::kBytes, kCollapse) == 0;
}

/// The agent keeps the log within its share of the disk, but cannot stop a single large write. Other ranks
/// may be making the same one.
bool crowdsDisk(long file, std::size_t bytes) {
    constexpr std::uint64_t kPartOfFreeSpace = 4;
    const KeepErrno keep;
    const auto link = stopline::files::sys::descriptorLink(static_cast<int>(file));
    return bytes > stopline::files::DiskSpace::of(link.c_str()).freeBytes / kPartOfFreeSpace;
}

} // namespace

void StreamWriter::open(trace::DataControl& control, std::size_t stream) {
    m_stream = stream;
    m_ring = &control.streams[stream];
    m_offer = control.largeChunks.count != 0 ? &control.largeChunks : nullptr;
    m_agent = control.agent;
    m_descriptor = m_ring->descriptor;
    m_set = trace::ChunkSet::smallOf(*m_ring);
    startChunk(m_set.chunks.front());
}

int StreamWriter::writeToFile(const std::byte* bytes, std::size_t size, std::uint64_t position) const {
    rlimit limit{};
    if (kernel(SYS_prlimit64, 0, RLIMIT_FSIZE, 0, &limit) == 0 &&
        trace::fileBytesOf(position + size, m_ring->ringBytes) > limit.rlim_cur) {
        return EFBIG; // the write would raise SIGXFSZ
    }
    const long file = reopenDescriptor(m_agent, m_descriptor, O_WRONLY | O_CLOEXEC);
    int error = file < 0 ? static_cast<int>(-file) : 0;
    if (error == 0 && size > StreamRing::kChunkBytes && crowdsDisk(file, size)) {
        error = ENOSPC;
    }
    trace::LogOutput output(file, m_ring->route, [](auto... arguments) { return kernel(arguments...); });
    trace::forEachFilePart(position, size, m_ring->ringBytes,
                           [&](std::uint64_t offset, std::uint64_t done, std::uint64_t part) {
                               error = error != 0 ? error : output.write(bytes + done, part, offset);
                           });
    kernel(SYS_close, file);
    return error;
}

void StreamWriter::useLargeChunks() {
    constexpr std::size_t kBytes = trace::LargeChunks::kBytes;
    trace::LargeChunks& offer = *std::exchange(m_offer, nullptr);
    if (rlimit limit{};
        kernel(SYS_prlimit64, 0, RLIMIT_AS, 0, &limit) != 0 || limit.rlim_cur != RLIM_INFINITY) {
        return; // the program may need the address space
    }
    const auto [first, count] = trace::ChunkSet::largeRange(m_stream, offer.count);
    const long file = reopenDescriptor(m_agent, offer.descriptor, O_RDWR | O_CLOEXEC);
    const Word aligned = (toWord(asideAddress((count + 1) * kBytes)) + toWord(kBytes) - 1) & -toWord(kBytes);
    const long data =
        kernel(SYS_mmap, aligned, count * kBytes, PROT_READ | PROT_WRITE, MAP_SHARED, file, first * kBytes);
    kernel(SYS_close, file);
    if (data > 0) {
        kernel(SYS_madvise, data, count * kBytes, MADV_DONTDUMP);
        m_set = {{offer.chunks + first, count}, fromWord<std::byte*>(data), kBytes};
        m_chunk->state.store(StreamRing::ChunkState::Full, std::memory_order_release);
        startChunk(m_set.chunks.front());
    }
}

/// The lowest one, so that memory is used only for a backlog.
StreamWriter::Chunk* StreamWriter::freeChunk() {
    // While the disk is the limit, a write of our own would only break the order of the agent's.
    constexpr int kMostPauses = 100;
    constexpr timespec kPause{0, 200'000};
    for (int pauses = 0;; ++pauses) {
        for (Chunk& chunk : m_set.chunks) {
            if (chunk.state.load(std::memory_order_acquire) == StreamRing::ChunkState::Free) {
                m_agentIsLate = false;
                return &chunk;
            }
        }
        m_agentIsLate = m_agentIsLate || pauses == kMostPauses;
        if (m_agentIsLate || !hasLargeChunks() || !m_ring->route.isDirect()) {
            return nullptr;
        }
        if (pauses == 0) {
            kernel(SYS_kill, m_agent, SIGCHLD);
        }
        kernel(SYS_nanosleep, &kPause, 0);
    }
}

void StreamWriter::startChunk(Chunk& chunk) {
    if (hasLargeChunks() && &chunk == m_set.chunks.data() + m_usedLargeChunks) {
        ++m_usedLargeChunks;
        if (makeHugePage(m_set.addressOf(chunk, 0))) {
            m_ring->route.preferDirect();
        }
    }
    m_chunk = &chunk;
    m_start = m_set.addressOf(chunk, m_length);
    m_used = 0;
    m_room = m_set.roomAt(m_length);
    chunk.used.store(0, std::memory_order_release);
    chunk.position.store(m_length, std::memory_order_seq_cst);
    chunk.state.store(StreamRing::ChunkState::Filling, std::memory_order_release);
    // An agent that is still copying the old contents must see the new position before any new byte.
    std::atomic_thread_fence(std::memory_order_release);
}

/// Each turn of the agent delays this rank and its peers, so a few chunks go together. If they last until its
/// tick, all agents write at the same time. Further chunks cost memory, which only a long log is worth.
std::size_t StreamWriter::largeChunksPerTurn() const {
    constexpr std::size_t kFewest = 2;
    constexpr std::size_t kPartOfLog = 16;
    constexpr std::size_t kPartOfChunks = 3; // the others take up what comes while the agent writes
    if (m_set.chunks.size() < 2 * kFewest) {
        return 1;
    }
    const std::size_t worthwhile = m_length / trace::LargeChunks::kBytes / kPartOfLog;
    return std::max(kFewest, std::min(worthwhile, m_set.chunks.size() / kPartOfChunks));
}

int StreamWriter::turnChunk(std::size_t skipped) {
    Chunk* next = m_used != 0 ? freeChunk() : nullptr;
    int error = 0;
    if (next == nullptr) {
        error = m_used != 0 ? writeToFile(m_start, m_used, m_length - m_used) : 0;
        next = m_chunk;
    } else {
        m_chunk->state.store(StreamRing::ChunkState::Full, std::memory_order_release);
        const auto full = std::ranges::count_if(m_set.chunks, [](const Chunk& chunk) {
            return chunk.state.load(std::memory_order_relaxed) == StreamRing::ChunkState::Full;
        });
        if (hasLargeChunks() ? std::cmp_greater_equal(full, largeChunksPerTurn()) : full == 4) {
            kernel(SYS_kill, m_agent, SIGCHLD);
        }
    }
    m_length += skipped;
    startChunk(*next);
    return error;
}

[[gnu::noinline]] int StreamWriter::appendInPieces(const std::byte* bytes, std::size_t size) {
    if (m_offer != nullptr && m_length + size > trace::LargeChunks::kBytes) {
        useLargeChunks();
    }
    if (size > m_set.chunkBytes && !(hasLargeChunks() && m_ring->route.isDirect())) {
        const int error = writeToFile(bytes, size, m_length); // one copy instead of two
        return error != 0 ? error : turnChunk(size);
    }
    while (size > m_room) {
        const std::size_t piece = m_room;
        copy(bytes, piece);
        bytes += piece;
        size -= piece;
        if (const int error = turnChunk(); error != 0) {
            return error;
        }
    }
    copy(bytes, size);
    return 0;
}

} // namespace stopline::preload
