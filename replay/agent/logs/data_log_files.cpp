#include "replay/agent/logs/data_log_files.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "tracelib/format/logs/log_file.h"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

namespace stopline::agent {

using trace::StreamRing;

namespace {

struct ChunkContents {
    std::uint64_t position;
    std::string_view bytes;
    StreamRing::Chunk* chunk;

    /// In the file and in memory.
    [[nodiscard]] bool isFollowedBy(const ChunkContents& next) const {
        return position + bytes.size() == next.position && bytes.data() + bytes.size() == next.bytes.data();
    }
};

/// The part of a chunk from position `from` on.
ChunkContents chunkContents(const trace::ChunkSet& set, StreamRing::Chunk& chunk, std::uint64_t from) {
    const std::uint64_t position = chunk.position.load();
    const std::size_t used = std::min<std::size_t>(chunk.used.load(), set.roomAt(position));
    const std::size_t skipped = std::min<std::uint64_t>(from - std::min(from, position), used);
    return {position + skipped,
            {reinterpret_cast<const char*>(set.addressOf(chunk, position)) + skipped, used - skipped},
            &chunk};
}

constexpr auto kKernel = [](auto... arguments) {
    const long result = ::syscall(arguments...);
    return result < 0 ? -errno : result;
};

} // namespace

DataLogFiles::~DataLogFiles() {
    std::ranges::for_each(m_files, ::close);
    std::ranges::for_each(m_outputs, ::close);
}

void DataLogFiles::fail(int error) {
    m_control.diskError.store(error);
    m_control.limit.store(trace::DataLimit::Disk);
}

void DataLogFiles::adopt(std::size_t stream, int file) {
    STOPLINE_ASSERT(stream < trace::kDataStreams, "each file belongs to a stream");
    m_control.streams[stream].descriptor = m_files[stream] = file;
    if (file < 0) {
        fail(errno);
    }
}

void DataLogFiles::create(const std::string& directory) {
    for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
        std::string path = directory + "/stopline-data-XXXXXX";
        adopt(stream, ::mkostemp(path.data(), O_CLOEXEC));
        if (m_files[stream] < 0) {
            continue;
        }
        m_outputs[stream] = ::open(path.c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW);
        if (m_outputs[stream] < 0) {
            fail(errno);
        }
        ::unlink(path.c_str());
    }
}

std::uint64_t DataLogFiles::fitInto(std::uint64_t budget) {
    constexpr std::uint64_t kUnit = 64 << 10;
    if (::fallocate(m_files[0], FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, kUnit) == 0) {
        return budget;
    }
    m_ringBytes = std::max(budget / trace::kDataStreams / kUnit * kUnit, kUnit);
    for (StreamRing& ring : m_control.streams) {
        ring.ringBytes = m_ringBytes;
    }
    return m_ringBytes;
}

void DataLogFiles::openStored(std::size_t stream, const std::string& path) {
    adopt(stream, ::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    const off_t size = m_files[stream] < 0 ? 0 : ::lseek(m_files[stream], 0, SEEK_END);
    m_control.replay.end.bytes[stream] = static_cast<std::uint64_t>(std::max<off_t>(size, 0));
}

void DataLogFiles::write(std::size_t stream, std::uint64_t position, std::string_view bytes) {
    // The rank may have gone round the ring while this chunk was waiting.
    if (const std::uint64_t length = m_control.streams[stream].length.load();
        wraps() && position + m_ringBytes < length) {
        bytes.remove_prefix(std::min<std::uint64_t>(bytes.size(), length - m_ringBytes - position));
        position = length - m_ringBytes;
    }
    trace::forEachFilePart(position, bytes.size(), m_ringBytes,
                           [&](std::uint64_t offset, std::uint64_t done, std::uint64_t part) {
                               writeAt(stream, offset, bytes.substr(done, part));
                           });
}

void DataLogFiles::writeAt(std::size_t stream, std::uint64_t position, std::string_view bytes) {
    STOPLINE_ASSERT(!wraps() || position + bytes.size() <= m_ringBytes, "a write stays inside the ring");
    if (rlimit limit{}; ::getrlimit(RLIMIT_FSIZE, &limit) == 0 && position + bytes.size() > limit.rlim_cur) {
        fail(EFBIG);
    }
    if (m_control.limit.load() == trace::DataLimit::Disk) {
        return;
    }
    trace::LogOutput output(m_outputs[stream], m_control.streams[stream].route, kKernel);
    if (const int error =
            output.write(reinterpret_cast<const std::byte*>(bytes.data()), bytes.size(), position);
        error != 0) {
        fail(error);
    }
}

void DataLogFiles::offerLargeChunks(std::uint64_t bytes) {
    using trace::LargeChunks;
    const std::size_t count = std::min<std::uint64_t>(bytes / LargeChunks::kBytes, LargeChunks::kCount);
    rlimit space{};
    ::getrlimit(RLIMIT_AS, &space);
    if (count < LargeChunks::kFewest || wraps() || space.rlim_cur != RLIM_INFINITY) {
        return;
    }
    if (const auto& data = m_largeData.emplace("stopline-chunks"); data.valid()) {
        m_control.largeChunks.descriptor = data.descriptor();
        m_control.largeChunks.count = static_cast<std::uint32_t>(count);
    }
}

std::array<trace::ChunkSet, 2> DataLogFiles::chunksOf(std::size_t stream) const {
    std::array<trace::ChunkSet, 2> sets{trace::ChunkSet::smallOf(m_control.streams[stream])};
    if (m_largeData && m_largeData->valid()) {
        const auto [first, count] = trace::ChunkSet::largeRange(stream, trace::LargeChunks::kCount);
        sets[1] = {{m_control.largeChunks.chunks + first, count},
                   (*m_largeData)->bytes[first],
                   trace::LargeChunks::kBytes};
    }
    return sets;
}

void DataLogFiles::spill() {
    constexpr std::size_t kLongestWrite = 8 << 20; // the rank may wait for a chunk
    for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
        std::vector<ChunkContents> full;
        for (const trace::ChunkSet& set : chunksOf(stream)) {
            for (StreamRing::Chunk& chunk : set.chunks) {
                if (chunk.state.load() == StreamRing::ChunkState::Full) {
                    full.push_back(chunkContents(set, chunk, m_flushed.bytes[stream]));
                }
            }
        }
        std::ranges::sort(full, {}, &ChunkContents::position); // only writes at the end can be direct
        for (auto first = full.begin(), next = first; first != full.end();) {
            ChunkContents joined = *first;
            for (++next;
                 next != full.end() && joined.isFollowedBy(*next) && joined.bytes.size() < kLongestWrite;
                 ++next) {
                joined.bytes = {joined.bytes.data(), joined.bytes.size() + next->bytes.size()};
            }
            write(stream, joined.position, joined.bytes);
            for (; first != next; ++first) {
                first->chunk->state.store(StreamRing::ChunkState::Free);
            }
        }
    }
}

trace::LogPosition DataLogFiles::end() const {
    if (m_control.alone != 0) {
        trace::LogPosition position = m_control.replay.end;
        position.calls = m_control.replay.calls.load();
        return position;
    }
    return {m_control.calls.load(), {m_control.streams[0].length.load(), m_control.streams[1].length.load()}};
}

trace::LogPosition DataLogFiles::flush() {
    const trace::LogPosition reached = end();
    spill();
    for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
        for (const trace::ChunkSet& set : chunksOf(stream)) {
            for (StreamRing::Chunk& chunk : set.chunks) {
                if (chunk.state.load() != StreamRing::ChunkState::Filling) {
                    continue;
                }
                // If a running rank reuses the chunk meanwhile, it has written the old contents itself.
                const std::uint64_t before = chunk.position.load();
                const ChunkContents contents = chunkContents(set, chunk, m_flushed.bytes[stream]);
                const std::string copy(contents.bytes);
                std::atomic_thread_fence(std::memory_order_acquire); // pairs with StreamWriter::startChunk()
                if (chunk.position.load() == before) {
                    write(stream, contents.position, copy);
                }
            }
        }
    }
    spill();
    if (m_control.limit.load() != trace::DataLimit::Disk) {
        m_flushed = reached;
    }
    return m_flushed;
}

std::string DataLogFiles::read(std::size_t stream, ContentRange range) const {
    std::string bytes(range.bytes, '\0');
    std::size_t size = 0;
    trace::forEachFilePart(range.position, range.bytes, m_ringBytes,
                           [&](std::uint64_t offset, std::uint64_t done, std::uint64_t part) {
                               const ssize_t got = size == done ? ::pread(m_files[stream], &bytes[done], part,
                                                                          static_cast<off_t>(offset))
                                                                : 0;
                               size += static_cast<std::size_t>(std::max<ssize_t>(got, 0));
                           });
    bytes.resize(size);
    return bytes;
}

seek::Answer DataLogFiles::answer(const seek::LogRequest& query) {
    const std::size_t stream = query.stream == 0 ? trace::kCallStream : trace::kContentStream;
    const std::uint64_t end = flush().bytes[stream];
    const std::uint64_t position = std::min(query.range.position, end);
    seek::Answer answer;
    if (query.range.bytes > 0 && !stillHas(stream, position)) {
        answer.error = "has discarded that part of its data log; pause the job, or raise --log-size";
        return answer;
    }
    const std::uint64_t bytes = std::min({query.range.bytes, end - position, seek::kMostPayloadBytes});
    answer.result = wire::Box::of(seek::LogBytes{m_first.bytes[stream], read(stream, {position, bytes})});
    return answer;
}

void DataLogFiles::extend(std::size_t stream, std::uint64_t bytes) {
    const auto length = static_cast<off_t>(bytes);
    if (::lseek(m_files[stream], 0, SEEK_END) < length && ::ftruncate(m_files[stream], length) != 0) {
        fail(errno);
    }
}

bool DataLogFiles::stillHas(std::size_t stream, std::uint64_t position) const {
    return position >= m_first.bytes[stream] && (!wraps() || position + m_ringBytes >= end().bytes[stream]);
}

void DataLogFiles::discard(std::size_t stream, ContentRange range) {
    if (!wraps()) {
        ::fallocate(m_files[stream], FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                    static_cast<off_t>(range.position), static_cast<off_t>(range.bytes));
    }
}

void DataLogFiles::discardBefore(const trace::LogPosition& position) {
    for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
        if (position.bytes[stream] > m_first.bytes[stream]) {
            m_first.bytes[stream] = position.bytes[stream];
            discard(stream, {0, position.bytes[stream]});
        }
    }
}

void DataLogFiles::discardAll() {
    m_first = end();
    for (const int file : m_files) {
        // The length comes back as a hole, because the files are mapped by it.
        if (const off_t length = ::lseek(file, 0, SEEK_END); ::ftruncate(file, 0) == 0) {
            std::ignore = ::ftruncate(file, length);
        }
    }
    m_leftBytes = diskBytes();
}

std::uint64_t DataLogFiles::diskBytes() const {
    std::uint64_t bytes = 0;
    for (const int file : m_files) {
        struct stat status {};
        ::fstat(file, &status);
        bytes += static_cast<std::uint64_t>(status.st_blocks) * 512;
    }
    return bytes;
}

std::vector<LoggedMessage> DataLogFiles::takeMessages() {
    const std::uint64_t size = flush().bytes[trace::kCallStream];
    void* memory = ::mmap(nullptr, size, PROT_READ, MAP_SHARED, m_files[trace::kCallStream], 0);
    std::vector<LoggedMessage> messages;
    if (memory == MAP_FAILED ||
        !trace::unrollRing(memory, size, m_ringBytes, m_files[trace::kCallStream], ::mmap)) {
        return messages;
    }
    const std::span calls(static_cast<const std::byte*>(memory), size);
    m_listed = std::min(std::max(m_listed, m_first.bytes[trace::kCallStream]), size);
    while (const trace::CallRecord* record = trace::validRecord(calls.subspan(m_listed))) {
        m_listed += record->bytes;
        trace::forEachEffect(trace::effectsOf(*record), [&](const trace::Effect& effect) {
            const bool isSent = effect.kind == trace::EffectKind::Sent;
            if (isSent || effect.kind == trace::EffectKind::Received) {
                const trace::Payload& payload = trace::payloadOf(effect);
                messages.push_back({record->event,
                                    payload.hash,
                                    {isSent ? LoggedMessage::kSent : payload.position, effect.value}});
            }
        });
    }
    ::munmap(memory, size);
    return messages;
}

} // namespace stopline::agent
