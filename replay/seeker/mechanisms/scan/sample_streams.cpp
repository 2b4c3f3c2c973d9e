#include "replay/seeker/mechanisms/scan/sample_streams.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/process/threads.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <stdexcept>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::scan {

using translation::CodeCache;
using translation::SampleHeader;
using translation::SampleStream;

namespace {

SampleHeader headerOf(std::string_view samples) {
    SampleHeader header{};
    std::memcpy(&header, samples.data(), sizeof header);
    return header;
}

} // namespace

SampleStreams::Stream& SampleStreams::at(Address address) {
    const auto found = std::ranges::find(m_streams, address, &Stream::address);
    STOPLINE_ASSERT(found != m_streams.end(), "each thread in the cache has a stream");
    return *found;
}

void SampleStreams::rewind(Stream& stream) const {
    stream.read.position = SampleStream::kFirst;
    if (!m_memory.write(stream.address, {reinterpret_cast<const char*>(&stream.read), sizeof stream.read})) {
        throw std::runtime_error("the log of a thread cannot be written; the host may be out of memory");
    }
}

void SampleStreams::adopt(int thread, translation::Registers& registers) {
    if (m_streams.size() == translation::kMostStreams) {
        throw std::runtime_error("it has too many threads");
    }
    if (m_unused.empty()) {
        m_unused.push_back(translation::kFirstStream + m_streams.size() * translation::kStreamBytes);
    }
    rewind(m_streams.emplace_back(Stream{m_unused.back(), thread, CodeCache::streamOf(registers)}));
    CodeCache::setStream(registers, m_unused.back());
    m_unused.pop_back();
}

/// A new thread inherits the stream that its creator has during the system call.
void SampleStreams::serve(const translation::Served& served, translation::Registers& registers) {
    using Kind = translation::Served::Kind;
    drain();
    Stream& own = at(CodeCache::streamOf(registers));
    if (served.kind == Kind::Stream) {
        rewind(own);
    } else if (served.kind == Kind::BeforeClone) {
        adopt(0, registers);
    } else if (own.thread == 0) {
        own.thread = served.thread.id;
        CodeCache::setStream(registers, own.creator);
    }
}

void SampleStreams::fetch(Stream& stream) const {
    constexpr std::uint64_t kLargestSample = 1024;
    stream.hasEnded =
        stream.thread != 0 && stream.thread != m_pid && !process::isThreadOf(m_pid, stream.thread);
    const std::uint64_t end = m_memory.word(stream.address + offsetof(SampleStream, position));
    if (end < stream.read.position || end > SampleStream::kFull + kLargestSample) {
        throw std::runtime_error("its replay has ended before the logs of its threads were read");
    }
    const std::size_t bytes = end - stream.read.position;
    stream.buffer.resize(std::max(stream.buffer.size(), bytes + kLargestSample));
    stream.rest = {stream.buffer.data(), bytes};
    if (bytes == 0) {
        return;
    }
    stream.read.threadPointer = m_memory.word(stream.address + offsetof(SampleStream, threadPointer));
    const Address begin = stream.address + stream.read.position;
    if (m_memory.readQuickly(begin, {stream.buffer.data(), bytes}) != bytes) {
        throw std::runtime_error("the log of a thread cannot be read");
    }
}

// A stream keeps its counters when it passes to a new thread.
std::vector<std::uint64_t> SampleStreams::counters(std::size_t count) const {
    std::vector<Address> streams = m_unused;
    std::ranges::transform(m_streams, std::back_inserter(streams), &Stream::address);
    std::vector<std::uint64_t> sums(count);
    std::vector<std::uint64_t> own(count);
    const std::size_t bytes = count * sizeof(std::uint64_t);
    for (const Address stream : streams) {
        const std::string read = m_memory.read(stream + translation::CountedBlock::kCounters, bytes);
        if (read.copy(reinterpret_cast<char*>(own.data()), bytes) != bytes) {
            throw std::runtime_error("the counters of a thread cannot be read");
        }
        std::ranges::transform(sums, own, sums.begin(), std::plus());
    }
    return sums;
}

/// The epoch is read first. All that the samples up to it depend on is then in the streams.
void SampleStreams::drain() {
    const auto now = std::uint32_t(m_memory.word(translation::kNextTicket));
    const auto ageOf = [now](const Stream& one) {
        return one.rest.empty() ? -1 : std::int32_t(now - headerOf(one.rest).epoch);
    };
    std::ranges::for_each(m_streams, [this](Stream& one) { fetch(one); });
    while (true) {
        Stream& oldest = *std::ranges::max_element(m_streams, {}, ageOf);
        const std::int32_t age = ageOf(oldest);
        if (age < 0) {
            break;
        }
        m_reader.setThread(oldest.thread == m_pid ? 0 : oldest.read.threadPointer);
        while (ageOf(oldest) == age) {
            const std::size_t bytes =
                sizeof(SampleHeader) +
                m_reader.read(headerOf(oldest.rest).site, oldest.rest.data() + sizeof(SampleHeader));
            oldest.read.position += bytes;
            oldest.rest = oldest.rest.substr(bytes);
        }
    }
    m_streams.remove_if([this](const Stream& one) {
        const bool isDone = one.hasEnded && one.rest.empty();
        m_unused.insert(m_unused.end(), isDone ? 1 : 0, one.address);
        return isDone;
    });
}

} // namespace stopline::scan
