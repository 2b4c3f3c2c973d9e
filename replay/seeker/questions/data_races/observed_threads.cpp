#include "replay/seeker/questions/data_races/observed_threads.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/process/process_maps.h"

#include <cerrno>

namespace stopline::races {

using translation::CodeCache;

namespace {

/// The main stack grows into the gap below it, which the heap may share.
Address lowestStackAddress(int pid, Address pointer) {
    Address below = 0;
    for (const process::Mapping& mapping : process::mapsOf(pid)) {
        if (pointer <= mapping.end) {
            return mapping.path == "[stack]" ? mapping.begin - (mapping.begin - below) / 2 : mapping.begin;
        }
        below = mapping.end;
    }
    return pointer;
}

} // namespace

void ObservedThreads::start(int pid, const trace::MemoryControl& control) {
    STOPLINE_ASSERT(m_pid == 0 && m_watches.size() <= translation::ThreadStream::kMostWatches,
                    "it serves one replay, which has room for its watches");
    m_pid = pid;
    m_sites.start(pid, control);
    m_detector = m_watches.empty() ? std::make_unique<RaceDetector>(m_sites, pid) : nullptr;
    m_streams = std::make_unique<ThreadStreams>(pid, m_detector.get());
}

translation::Logging ObservedThreads::logging(const translation::InstructionFacts& facts) {
    translation::Logging result = m_detector ? m_sites.logging(facts) : m_sites.callLogging(facts);
    for (std::uint32_t i = 0; i < m_watches.size(); ++i) {
        if (m_watches[i].instruction == facts.address && (m_watches[i].pointer != 0 || facts.bytes != 0)) {
            result.watches.push_back({i, m_watches[i].pointer, m_watches[i].count});
        }
    }
    return result;
}

Address ObservedThreads::open(std::uint32_t thread, Address stackBegin, Address stackPointer) {
    STOPLINE_ASSERT(m_streams != nullptr, "start() precedes the first thread");
    const Address stream = m_streams->open(thread);
    if (m_detector) {
        m_detector->addThread(thread, stackBegin != 0 ? stackBegin : lowestStackAddress(m_pid, stackPointer),
                              stackPointer);
    }
    for (std::uint32_t i = 0; i < m_watches.size(); ++i) {
        const Watch& watch = m_watches[i];
        m_streams->setWatch(stream, i, {watch.address, watch.thread == thread ? watch.steps : UINT64_MAX});
    }
    return stream;
}

void ObservedThreads::adopt(int id, std::uint16_t slot, translation::Registers& registers) {
    m_nextThread = std::max<std::uint32_t>(m_nextThread, slot);
    std::uint32_t thread = 0;
    if (id != m_pid) {
        thread = slot > 1 ? slot - 1U : m_nextUnlogged++;
    }
    const Address stream = open(thread, 0, registers.sp());
    m_streams->setThreadId(stream, id);
    CodeCache::setStream(registers, stream);
}

/// A new thread inherits the stream that its creator has during the system call.
void ObservedThreads::serve(const translation::Served& served, translation::Registers& registers) {
    using Kind = translation::Served::Kind;
    const Address stream = CodeCache::streamOf(registers);
    if (served.kind == Kind::Stream) {
        m_streams->empty(stream);
    } else if (served.kind == Kind::BeforeClone) {
        const Address created = open(m_nextThread++, served.thread.stackBegin, served.thread.stackEnd);
        m_creators[created] = stream;
        CodeCache::setStream(registers, created);
    } else if (const auto creator = m_creators.extract(stream)) {
        m_nextThread -= served.thread.id == -ENOSYS ? 1 : 0; // libc tries again with the older system call
        m_streams->setThreadId(stream, served.thread.id);
        CodeCache::setStream(registers, creator.mapped());
    }
}

void ObservedThreads::endWatch(std::uint32_t number, const translation::Registers& registers) {
    m_streams->setWatch(CodeCache::streamOf(registers), number, {0, UINT64_MAX});
}

const RaceDetector& ObservedThreads::finish() {
    STOPLINE_ASSERT(m_detector != nullptr, "a replay with watches has no results");
    m_streams->readAll();
    return *m_detector;
}

} // namespace stopline::races
