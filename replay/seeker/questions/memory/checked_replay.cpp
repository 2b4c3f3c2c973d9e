#include "replay/seeker/questions/memory/checked_replay.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/process/process_use.h"
#include "replay/seeker/mechanisms/flow/instruction.h"
#include "replay/seeker/questions/memory/discarded_loads.h"

#include <algorithm>
#include <cstring>
#include <ctime>
#include <ranges>
#include <sys/syscall.h>
#include <utility>

namespace stopline::memory {

using namespace std::chrono_literals;
using seek::SearchError;
using trace::MemoryArea;
using trace::MemoryEvent;
using translation::CodeKind;

namespace {

struct LimitReached : std::exception {
    explicit LimitReached(Ending::Kind how) : kind(how) {}
    Ending::Kind kind;
};

constexpr Address areaField(std::size_t offset) {
    return machine::kMemoryAreaBegin + offset;
}

std::string_view rawBytes(const auto* values, std::size_t count = 1) {
    return {reinterpret_cast<const char*>(values), count * sizeof *values};
}

/// The memory operand of the instruction at which the thread stands; 0 if it has none.
Address accessedAddress(const process::ProcessMemory& memory, const seek::Registers& registers) {
    const auto instruction =
        flow::Decoder().decode(memory.read(registers.pc(), processor::kLongestInstruction), registers.pc());
    const flow::Argument* access = instruction ? instruction->access() : nullptr;
    return access != nullptr ? flow::addressOf(*access, seek::ThreadMachine(0, registers, memory)) : 0;
}

} // namespace

std::chrono::nanoseconds processorTimeOf(int pid) {
    clockid_t clock{};
    timespec time{};
    return pid > 0 && ::clock_getcpuclockid(pid, &clock) == 0 && ::clock_gettime(clock, &time) == 0
               ? std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec)
               : 0ns;
}

bool Ending::isLike(const Ending& other) const {
    return kind == other.kind && (isCutOff() || std::tie(calls, observations, lastCall, pc, address) ==
                                                    std::tie(other.calls, other.observations, other.lastCall,
                                                             other.pc, other.address));
}

CheckedReplay::CheckedReplay(Stretch& stretch, Setup setup)
    : m_stretch(stretch), m_setup(std::move(setup)), m_inquiry(stretch.inquiry),
      m_probe(m_inquiry, *stretch.root.slot) {
    if (calls() != stretch.root.info.position.calls) {
        throw SearchError("has replaced a checkpoint during the search; pause the job first");
    }
    std::ranges::sort(m_setup.selection.sources);
    start();
    m_inquiry.tick = [this] {
        m_stretch.inquiry.event = m_inquiry.event;
        m_stretch.inquiry.tick();
        checkUse();
    };
}

void CheckedReplay::start() {
    const std::uint32_t wanted = 1;
    const Address address = m_probe.replay().probe.memoryCheck;
    if (!m_probe.memory().write(address + offsetof(trace::MemoryControl, wanted), rawBytes(&wanted)) ||
        m_probe.run({}).kind != seek::Trap::Kind::Library ||
        m_probe.replay().probe.trap != trace::ProbeTrap::Memory) {
        m_probe.fail();
    }
    m_probe.replay().probe.trap = trace::ProbeTrap::None;
    const trace::MemoryControl facts = control();
    if (facts.error != 0) {
        throw SearchError(std::string("cannot reserve the address space for a memory search (") +
                          std::strerror(facts.error) +
                          "); it needs ulimit -v unlimited, and vm.overcommit_memory other than 2");
    }
    m_threadOffset = facts.threadOffset;
    m_stretch.layout.start(m_probe.tracee().pid());
    auto& cache = m_stretch.caches[{m_setup.plan.checks, m_setup.plan.counted}];
    if (m_setup.plan.checks == translation::Checks::Threads) {
        m_threads = std::make_unique<races::ObservedThreads>(
            races::SiteTable(m_stretch.layout.program(), m_setup.flags, m_setup.skipsOwnStacks,
                             m_setup.discardedLoads),
            m_setup.watches);
        m_threads->start(m_probe.tracee().pid(), facts);
        cache.reset(); // each of these replays logs other things
    }
    if (m_setup.guardsArrays) {
        STOPLINE_ASSERT(!cache, "the guard knows all checks of its cache");
        m_arrays = std::make_unique<bounds::ArrayGuard>(m_stretch.layout.image(), m_probe.memory(),
                                                        facts.slotOffset);
    }
    if (!cache) {
        cache = std::make_unique<translation::CodeCache>(facts, m_setup.plan);
    }
    m_cache = cache.get();
    enterCache();
    const bool hasOldBlocks =
        m_stretch.root.firstSegment != 0 && m_setup.plan.checks == translation::Checks::Bounds;
    if (hasOldBlocks) {
        m_heap.guardOldBlocks(m_probe.tracee().pid());
    }
    sendOrder(hasOldBlocks);
    if (m_setup.until != nullptr) {
        pauseAfterCalls(m_setup.until->calls + 2);
    }
}

void CheckedReplay::enterThread(int thread, seek::Registers& registers) {
    m_cache->enter(registers);
    if (m_threads) {
        const Address slot = registers.threadPointer() + Address(control().slotOffset);
        m_threads->adopt(thread, readValue<std::uint16_t>(m_probe.memory(), slot), registers);
    }
}

void CheckedReplay::enterCache() {
    m_cache->install(
        {&m_probe.memory(),
         [this](Address address) {
             translation::CodeFacts facts = m_stretch.layout.factsAt(address);
             facts.function = m_threads ? 0 : facts.function; // no frames are filled
             return facts;
         },
         [this](Address function) {
             return std::ranges::binary_search(m_setup.selection.sources,
                                               Source{Source::Kind::Frame, function});
         },
         [this](const translation::InstructionFacts& facts) { return m_threads->logging(facts); },
         [this](Address code) {
             return m_arrays && m_stretch.layout.liveAddress(code) == code ? m_arrays->checksAt(code)
                                                                           : nullptr;
         }});
    seek::Tracee& tracee = m_probe.tracee();
    tracee.awaitRestoredThreads();
    for (const int thread : tracee.otherThreads()) {
        if (std::optional<seek::Registers> other = tracee.stopOther(thread)) {
            enterThread(thread, *other);
            seek::Tracee::setOtherRegisters(thread, *other);
        }
    }
    seek::Registers own = tracee.registers();
    enterThread(tracee.followed(), own);
    tracee.setRegisters(own);
}

std::vector<trace::UnsetRuns> CheckedReplay::receivedRuns() const {
    std::vector<trace::UnsetRuns> all;
    for (const Carried& one : m_stretch.received | std::views::take(MemoryArea::kMostMessages)) {
        const bool selected =
            std::ranges::binary_search(m_setup.selection.sources, Source{Source::Kind::Message, all.size()});
        const std::size_t used = std::min(one.bounds.size() / 2, trace::UnsetRuns::kMost) * 2;
        all.push_back({one.event, one.hash, one.bytes, 0, 0, selected ? 1U : 0U, used, {}});
        std::copy_n(one.bounds.begin(), used, all.back().bounds);
    }
    return all;
}

void CheckedReplay::sendOrder(bool hasOldBlocks) {
    constexpr std::uint64_t kLeastQuarantine = std::uint64_t{8} << 20;
    constexpr std::uint64_t kMostQuarantine = std::uint64_t{32} << 20;
    const Selection& selection = m_setup.selection;
    std::vector<std::uint64_t> keys;
    for (const Source& source : selection.sources) {
        if (source.kind == Source::Kind::Heap) {
            keys.push_back(source.key);
        }
    }
    const std::string_view digests = m_setup.expected != nullptr ? rawBytes(m_setup.expected->digests.data(),
                                                                            m_setup.expected->digests.size())
                                                                 : "";
    const std::vector<trace::UnsetRuns> received = receivedRuns();
    const bool hangs = m_setup.expected != nullptr && m_setup.expected->ending.isCutOff();
    const std::uint64_t afterEffect = m_setup.until != nullptr ? m_setup.until->observations + 1 : UINT64_MAX;
    const std::uint64_t atHang = hangs ? m_setup.expected->ending.observations : UINT64_MAX;
    const trace::MemoryOrder order{std::clamp(m_stretch.root.info.bytes, kLeastQuarantine, kMostQuarantine),
                                   received.size(),
                                   hasOldBlocks ? 1U : 0U,
                                   std::uint32_t(keys.size()),
                                   selection.from,
                                   selection.to,
                                   m_setup.coarse ? 1U : 0U,
                                   m_setup.expected != nullptr ? 1U : 0U,
                                   digests.size() / sizeof(std::uint32_t),
                                   std::min(afterEffect, atHang)};
    const std::uint64_t from = std::min(selection.from, MemoryArea::kFrameBytes);
    const std::uint64_t to = std::ranges::none_of(selection.sources, &Source::isFrame)
                                 ? from
                                 : std::min(selection.to, MemoryArea::kFrameBytes);
    const process::ProcessMemory& memory = m_probe.memory();
    if (!memory.write(m_probe.replay().probe.memoryCheck + offsetof(trace::MemoryControl, order),
                      rawBytes(&order)) ||
        !memory.write(areaField(offsetof(MemoryArea, selection)), rawBytes(keys.data(), keys.size())) ||
        !memory.write(areaField(offsetof(MemoryArea, digests)), digests) ||
        !memory.write(areaField(offsetof(MemoryArea, received)),
                      rawBytes(received.data(), received.size())) ||
        !memory.write(areaField(offsetof(MemoryArea, selectedFrame)) + from,
                      std::string(to - from, char(trace::kUnsetByte)))) {
        throw SearchError("has no memory for the replay of a memory search");
    }
}

trace::MemoryControl CheckedReplay::control() const {
    return readValue<trace::MemoryControl>(m_probe.memory(), m_probe.replay().probe.memoryCheck);
}

Address CheckedReplay::threadField(const seek::Registers& thread, std::size_t offset) const {
    return thread.threadPointer() + Address(m_threadOffset) + offset;
}

trace::MemoryThread CheckedReplay::thread() const {
    return readValue<trace::MemoryThread>(m_probe.memory(), threadField(m_probe.registers(), 0));
}

seek::Stack CheckedReplay::stack() {
    return m_stretch.layout.unwind(m_probe.tracee(), registers());
}

/// Processor time does not depend on the load of the host.
void CheckedReplay::checkUse() {
    constexpr int kMostIdleLooks = 200;
    const auto now = std::chrono::steady_clock::now();
    if (now - m_lastLook < 100ms) {
        return;
    }
    m_lastLook = now;
    const int pid = m_probe.tracee().pid();
    const auto before = std::exchange(m_use.time, processorTimeOf(pid));
    m_use.bytes = std::max(m_use.bytes,
                           process::ProcessUse::of(pid).privateBytes + (m_threads ? m_threads->bytes() : 0));
    m_idleLooks = m_use.time == before ? m_idleLooks + 1 : 0;
    const Use limit = m_setup.limit.value_or(m_stretch.limit);
    if (m_use.bytes > limit.bytes) {
        throw LimitReached(Ending::Kind::Swollen);
    }
    if (m_use.time > limit.time || m_idleLooks > kMostIdleLooks || m_blockage.isBlocked()) {
        throw LimitReached(Ending::Kind::Hang);
    }
}

Pause CheckedReplay::next() {
    STOPLINE_ASSERT(!m_ended, "a replay ends once");
    m_verdict = {};
    seek::Resumption how;
    how.anyThread = true;
    try {
        while (true) {
            if (m_probe.run(how).kind == seek::Trap::Kind::Failure) {
                return end(m_probe.registers().systemCall() == SYS_exit_group ? Ending::Kind::Present
                                                                              : Ending::Kind::Crash);
            }
            if (const std::optional<Pause> pause = onTrap()) {
                return *pause;
            }
        }
    } catch (const LimitReached& limit) {
        return end(limit.kind);
    }
}

const Ending& CheckedReplay::finish() {
    while (!m_ended) {
        if (const Pause pause = next(); pause.kind == Pause::Kind::Alarm) {
            m_cache->silence(pause.alarm);
        }
    }
    return m_ending;
}

std::optional<Pause> CheckedReplay::onTrap() {
    using Served = translation::Served;
    seek::Registers changed = m_probe.registers();
    const Served served = m_cache->serve(changed);
    switch (served.kind) {
    case Served::Kind::Foreign:
        return onLibraryTrap();
    case Served::Kind::Untranslatable:
        return end(Ending::Kind::Failed, "executes an instruction that cannot be translated");
    case Served::Kind::Alarm:
        if (served.alarm.sampled != translation::kNoSite) {
            m_threads->sites().narrow(served.alarm.sampled, usableBytes(*this));
            m_cache->silence(served.alarm);
            break;
        }
        if (served.alarm.array != 0) {
            return onArrayAlarm(served.alarm);
        }
        if (const std::optional<Address> address = judge(served.alarm)) {
            return Pause{Pause::Kind::Alarm, served.alarm, *address};
        }
        dismiss(served.alarm);
        break;
    case Served::Kind::Stream:
        m_threads->serve(served, changed);
        return m_setup.watches.empty() ? std::optional(Pause{Pause::Kind::Analysed}) : std::nullopt;
    case Served::Kind::BeforeClone:
    case Served::Kind::AfterClone:
        m_threads->serve(served, changed);
        [[fallthrough]];
    case Served::Kind::Goal:
    case Served::Kind::Done:
        m_probe.tracee().setRegisters(changed);
        break;
    }
    return std::nullopt;
}

std::optional<Pause> CheckedReplay::onArrayAlarm(translation::Alarm alarm) {
    STOPLINE_ASSERT(m_arrays != nullptr, "later probes bypass the checks of arrays");
    const bounds::Verdict verdict = m_arrays->serve(alarm, registers(), *m_cache);
    m_verdict = verdict.kind;
    const verify::Range array = verdict.array.range;
    return verdict.kind != bounds::Verdict::Kind::Lawful
               ? std::optional(Pause{Pause::Kind::Array, alarm,
                                     array.holds(alarm.address) ? array.end : alarm.address, verdict})
               : std::nullopt;
}

std::optional<Address> CheckedReplay::judge(const translation::Alarm& alarm) {
    if (m_threads) {
        return m_setup.watches.at(alarm.watch).address;
    }
    if (m_setup.plan.checks == translation::Checks::UnsetReads) {
        const std::size_t size = alarm.bytes < sizeof trace::kUnsetWord ? 1 : sizeof trace::kUnsetWord;
        const std::size_t at = m_probe.memory()
                                   .read(alarm.address, alarm.bytes)
                                   .find(std::string(size, char(trace::kUnsetByte)));
        return at != std::string::npos ? std::optional(alarm.address + at) : std::nullopt;
    }
    const std::optional<Address> bad = m_heap.firstBadByte(alarm.address, alarm.bytes);
    if (bad && alarm.code == CodeKind::Libc && !alarm.isArgument &&
        m_heap.shadowAt(*bad) == trace::Shadow::ChunkHeader) {
        m_cache->silence(alarm); // the allocator itself
        return std::nullopt;
    }
    if (bad && alarm.isArgument && m_heap.shadowAt(*bad) == trace::Shadow::ChunkHeader) {
        // calloc clears chunks that were free at the start, although they looked as if they were in use. It
        // can jump to memset, whose caller is then the preloaded library.
        const seek::Stack frames = stack();
        if (frames.size() > 1 && m_stretch.layout.factsAt(frames[1].code).kind <= CodeKind::Libc) {
            return std::nullopt;
        }
    }
    const bool overreads =
        bad && alarm.mayOverread && alarm.address % alarm.bytes == 0 && *bad != alarm.address;
    return overreads ? std::nullopt : bad;
}

void CheckedReplay::dismiss(const translation::Alarm& alarm) {
    constexpr int kMostAlarms = 2000;
    if (++m_alarms[alarm.site] >= (alarm.code == CodeKind::Libc ? kMostAlarms : kMostAlarms / 10)) {
        m_cache->silence(alarm);
    }
}

std::optional<Pause> CheckedReplay::onLibraryTrap() {
    const trace::MemoryThread state = thread();
    const MemoryEvent none = MemoryEvent::None;
    std::ignore = m_probe.memory().write(
        threadField(m_probe.registers(), offsetof(trace::MemoryThread, event)), rawBytes(&none));
    switch (state.event) {
    case MemoryEvent::DoubleFree:
        return Pause{Pause::Kind::DoubleFree, {}, state.block};
    case MemoryEvent::DamagedHeader:
        return end(Ending::Kind::Failed, "has damaged its heap");
    case MemoryEvent::OtherMessage:
        return end(Ending::Kind::OtherMessage);
    case MemoryEvent::OtherOutput:
        return end(Ending::Kind::OtherOutput);
    case MemoryEvent::OtherFile:
        return end(Ending::Kind::OtherFile);
    case MemoryEvent::EnoughSeen:
        return end(Ending::Kind::Enough);
    case MemoryEvent::None:
        break;
    }
    trace::ReplayControl& replay = m_probe.replay();
    const trace::PastEnd ended = replay.ended.load();
    if (ended == trace::PastEnd::None) {
        if (std::exchange(replay.probe.trap, trace::ProbeTrap::None) != trace::ProbeTrap::AfterCall) {
            return end(Ending::Kind::Crash);
        }
        return m_setup.until != nullptr ? end(Ending::Kind::Enough) : Pause{Pause::Kind::AfterCalls};
    }
    const std::string reason(replay.reason, ::strnlen(replay.reason, sizeof replay.reason));
    if (ended != trace::PastEnd::Present) {
        return end(Ending::Kind::Failed, reason);
    }
    return translation::CodeCache::holds(m_probe.registers().pc())
               ? end(Ending::Kind::Present)
               : end(Ending::Kind::Failed,
                     "has left the checked code, probably by a jump out of a signal handler");
}

Pause CheckedReplay::end(Ending::Kind kind, std::string reason) {
    m_ended = true;
    m_use = {processorTimeOf(m_probe.tracee().pid()),
             std::max(m_use.bytes, process::ProcessUse::of(m_probe.tracee().pid()).privateBytes)};
    m_stretch.hasThreads = m_stretch.hasThreads || m_probe.tracee().hasThreads();
    m_ending = {kind, calls(), m_probe.event(),  control().observations, control().lastCall,
                0,    0,       std::move(reason)};
    if (kind == Ending::Kind::Crash) {
        m_ending.pc = registers().pc();
        m_ending.address =
            m_probe.registers().systemCall() < 0 ? accessedAddress(m_probe.memory(), registers()) : 0;
    }
    STOPLINE_LOG("checked replay with ", m_setup.selection.sources.size(), " sources and checks ",
                 m_setup.plan.checks, " ends as ", kind, " in segment ", m_ending.calls, " after ",
                 m_ending.observations, " observations, ", m_inquiry.passes, " traps and ", m_use.time / 1ms,
                 " ms, at ", m_ending.pc, ": ", m_ending.reason);
    return {};
}

Baseline CheckedReplay::baseline() const {
    STOPLINE_ASSERT(m_ended && m_setup.expected == nullptr,
                    "only a whole replay that stores digests is a baseline");
    const std::uint64_t count = std::min<std::uint64_t>(m_ending.observations, MemoryArea::kMostDigests);
    Baseline result{std::vector<std::uint32_t>(count), m_ending, {}, m_use};
    const std::size_t bytes = count * sizeof(std::uint32_t);
    m_probe.memory()
        .read(areaField(offsetof(MemoryArea, digests)), bytes)
        .copy(reinterpret_cast<char*>(result.digests.data()), bytes);
    for (std::uint64_t i = 0; i < control().order.receivedCount; ++i) {
        // Where one call delivers equal messages, it is not known which of them had the unset bytes.
        if (readValue<trace::UnsetRuns>(m_probe.memory(), areaField(offsetof(MemoryArea, received)) +
                                                              i * sizeof(trace::UnsetRuns))
                .count == 1) {
            result.sources.push_back({Source::Kind::Message, i});
        }
    }
    if (!m_stretch.received.empty()) {
        return result;
    }
    for (const trace::HeapSite& site : m_heap.sites(control().sites)) {
        if (site.largest != 0 && site.key != 0) {
            result.sources.push_back({Source::Kind::Heap, site.key});
        }
    }
    for (const Address function : m_cache->filledFunctions()) {
        result.sources.push_back({Source::Kind::Frame, function});
    }
    return result;
}

std::vector<Carried> CheckedReplay::carried() const {
    std::vector<Carried> all(std::min<std::uint64_t>(control().sentCount, MemoryArea::kMostMessages));
    for (std::size_t i = 0; i < all.size(); ++i) {
        const auto runs = readValue<trace::UnsetRuns>(
            m_probe.memory(), areaField(offsetof(MemoryArea, sent)) + i * sizeof(trace::UnsetRuns));
        all[i] = {runs.event,
                  runs.hash,
                  runs.bytes,
                  {runs.bounds, runs.bounds + std::min(runs.used, std::size(runs.bounds))}};
    }
    return all;
}

} // namespace stopline::memory
