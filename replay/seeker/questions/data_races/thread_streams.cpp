#include "replay/seeker/questions/data_races/thread_streams.h"

#include "gdbmi/base/process/threads.h"

#include <bit>
#include <cstring>
#include <queue>
#include <stdexcept>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::races {

using translation::RecordKind;
using translation::RunRecord;
using translation::ThreadStream;

ThreadStreams::Stream& ThreadStreams::at(Address stream) {
    return m_streams.at((stream - translation::kFirstStream) / translation::kStreamBytes);
}

void ThreadStreams::write(Address address, const auto& value) const {
    if (!m_memory.write(address, {reinterpret_cast<const char*>(&value), sizeof value})) {
        throw std::runtime_error("the log of a thread cannot be written; the host may be out of memory");
    }
}

void ThreadStreams::rewind(Stream& stream) const {
    stream.position = ((stream.position >> 32) + 1) << 32 | offsetof(ThreadStream, records);
    write(stream.address, ThreadStream::Positions{stream.position, stream.position});
}

Address ThreadStreams::open(std::uint32_t thread) {
    constexpr std::uint64_t kAboveAllStacks = std::uint64_t{1} << 56;
    auto stream = std::ranges::find_if(
        m_streams, [this](const Stream& one) { return one.id != 0 && !process::isThreadOf(m_pid, one.id); });
    if (stream != m_streams.end()) {
        read(&*stream);
    } else if (m_streams.size() < translation::kMostStreams) {
        stream = m_streams.insert(
            stream, Stream{translation::kFirstStream + m_streams.size() * translation::kStreamBytes});
    } else {
        throw std::runtime_error("it has too many threads");
    }
    stream->thread = thread;
    stream->id = 0;
    rewind(*stream);
    write(stream->address + offsetof(ThreadStream, state),
          ThreadStream::State{-kAboveAllStacks, 0, 0, 0, 0, 0});
    return stream->address;
}

void ThreadStreams::setWatch(Address stream, std::uint32_t number, ThreadStream::Watch watch) const {
    write(stream + offsetof(ThreadStream, watches) + number * sizeof watch, watch);
}

void ThreadStreams::empty(Address stream) {
    read(&at(stream));
    rewind(at(stream));
}

void ThreadStreams::readAll() {
    read(nullptr);
}

void ThreadStreams::fetch(Stream& stream, bool isStopped) const {
    const Address field = stream.address + (isStopped ? offsetof(ThreadStream, positions.end)
                                                      : offsetof(ThreadStream, positions.settled));
    const std::uint64_t bytes = m_memory.word(field) - stream.position;
    if (bytes > ThreadStream::kRecordBytes) {
        throw std::runtime_error("its replay has ended before the logs of its threads were read");
    }
    stream.buffer.resize(std::max(stream.buffer.size(), bytes / sizeof(RunRecord)));
    stream.rest = std::span(stream.buffer).first(bytes / sizeof(RunRecord));
    const Address begin = stream.address + std::uint32_t(stream.position);
    const std::span room(reinterpret_cast<char*>(stream.buffer.data()), stream.rest.size_bytes());
    if (bytes != 0 && m_memory.readQuickly(begin, room) != room.size()) {
        throw std::runtime_error("the log of a thread cannot be read");
    }
}

std::uint64_t ThreadStreams::passRuns(Stream& stream) {
    const auto event =
        std::ranges::find_if(stream.rest, [](const RunRecord& one) { return one.kind != RecordKind::Run; });
    if (const std::span runs(stream.rest.begin(), event); !runs.empty()) {
        m_reader->onRuns(stream.thread, runs);
        stream.position += runs.size_bytes();
        stream.rest = stream.rest.subspan(runs.size());
    }
    return stream.rest.empty() ? UINT64_MAX : std::bit_cast<translation::EventRecord>(*event).ticket;
}

void ThreadStreams::passEvent(Stream& stream) {
    const bool isCall = stream.rest.front().kind == RecordKind::Call;
    translation::CallRecord record{};
    const std::size_t bytes = isCall ? sizeof record : sizeof(translation::EventRecord);
    if (bytes > stream.rest.size_bytes()) {
        throw std::runtime_error("the log of a thread is damaged");
    }
    std::memcpy(&record, stream.rest.data(), bytes);
    stream.position += bytes;
    stream.rest = stream.rest.subspan(bytes / sizeof(RunRecord));
    isCall ? m_reader->onCall(stream.thread, record) : m_reader->onEvent(stream.thread, record);
}

/// An event depends only on those that were in their streams when it drew its ticket. So all events below a
/// ticket that is read first can be handed on, even if another thread has not finished writing an earlier
/// one.
void ThreadStreams::read(const Stream* stopped) {
    if (m_reader == nullptr) {
        return;
    }
    const std::uint64_t limit = m_memory.word(translation::kNextTicket);
    using Next = std::pair<std::uint64_t, Stream*>;
    std::priority_queue<Next, std::vector<Next>, std::greater<>> queue;
    for (Stream& stream : m_streams) {
        fetch(stream, stopped == nullptr || stopped == &stream);
        queue.emplace(passRuns(stream), &stream);
    }
    while (queue.top().first < limit) {
        Stream& stream = *queue.top().second;
        queue.pop();
        passEvent(stream);
        queue.emplace(passRuns(stream), &stream);
    }
}

} // namespace stopline::races
