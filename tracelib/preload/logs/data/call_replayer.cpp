#include "tracelib/preload/logs/data/call_replayer.h"

#include "tracelib/format/control/other_contents.h"
#include "tracelib/format/logs/log_file.h"
#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/base/unset_fill.h"
#include "tracelib/preload/logs/data/change_list.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/fortran_communicator.h"
#include "tracelib/preload/logs/data/joint_replay.h"
#include "tracelib/preload/logs/data/log_reading.h"
#include "tracelib/preload/logs/data/mpi_file_copies.h"
#include "tracelib/preload/logs/data/other_build.h"
#include "tracelib/preload/logs/data/probe.h"
#include "tracelib/preload/logs/data/segment_gate.h"
#include "tracelib/preload/logs/data/send_judge.h"
#include "tracelib/preload/logs/data/send_sampler.h"
#include "tracelib/preload/logs/data/stack_residue.h"
#include "tracelib/preload/logs/data/transfer_walk.h"
#include "tracelib/preload/logs/data/varied_replay.h"
#include "tracelib/preload/logs/data/written_data.h"
#include "tracelib/preload/rank/memory/memory_check.h"

#include <algorithm>
#include <cinttypes>
#include <csignal>
#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <fcntl.h>
#include <utility>

namespace stopline::preload {

using trace::PastEnd;

__thread LogUse logUse __attribute__((tls_model("initial-exec")));

namespace {

constexpr const char* kValueFunction = "a clock or random number function";

/// Completes "the call ...".
const char* gapText(GapCause cause) {
    switch (cause) {
    case GapCause::GeneralizedRequest:
        return "works on a generalized request";
    case GapCause::Partition:
        return "reports a partition whose data is logged only with the whole message";
    case GapCause::Datatype:
        return "moves data of a type whose layout cannot be determined";
    case GapCause::Error:
        break;
    }
    return "failed or ran an error handler";
}

bool isProcessorClock(std::uint32_t kind) {
    constexpr auto kFirst = static_cast<std::uint32_t>(trace::ValueKind::Clock);
    return kind == static_cast<std::uint32_t>(trace::ValueKind::Processor) ||
           kind == kFirst + CLOCK_PROCESS_CPUTIME_ID || kind == kFirst + CLOCK_THREAD_CPUTIME_ID;
}

bool reducesNow(const LoggedCall& call) {
    return (call.spec->action == Action::Reduce || call.spec->action == Action::Allreduce) &&
           call.spec->timing == Timing::Now;
}

/// The live rank may have crashed in this call, so the log does not describe its data.
void checkLastBuffers(const LoggedCall& call) {
    if (!memoryCheck.isOn() || !exchangesData(call.spec->action)) {
        return;
    }
    if (call.get(Role::SendCount) > 0 && (!call.has(Role::Dest) || call.get(Role::Dest) != MPI_PROC_NULL)) {
        MemoryCheck::checkNotFreed(call.get<const void*>(Role::SendBuffer));
    }
    if (call.get(Role::RecvCount) > 0 &&
        (!call.has(Role::Source) || call.get(Role::Source) != MPI_PROC_NULL)) {
        MemoryCheck::checkNotFreed(call.get<const void*>(Role::RecvBuffer));
    }
}

/// The others change the program's memory, so their differences say nothing about the live rank.
bool isPlainReplay(const trace::ReplayControl& control) {
    return control.verify.order.verifier == 0 && control.verify.order.fill == 0 && !memoryCheck.isOn();
}

bool hasOtherThreads() {
    NumberedEntries tasks("/proc/self/task");
    return tasks.next() >= 0 && tasks.next() >= 0;
}

void sleepInReplay(long nanoseconds) {
    const timespec time{0, nanoseconds};
    kernel(SYS_nanosleep, &time, 0);
}

} // namespace

void CallReplayer::open(trace::DataControl& data, trace::ReplayControl& control, LogState& state) {
    if (m_data == nullptr) {
        m_start = m_afterEvent = state.position.bytes[trace::kCallStream];
        m_vainSearches = {};
        if (data.alone != 0) {
            variedReplay.start();
        }
    }
    m_data = &data;
    m_control = &control;
    segmentGate.attach(control.probe);
    m_state = &state;
    m_next = nullptr;
    m_sendsLength = 0;
    control.calls.store(state.position.calls);
    m_trust = &control != &data.replay ? &reinterpret_cast<trace::PastControl*>(rank.header)->trust : nullptr;
    m_constantUntil = 0; // the log may have grown
    noteOperator(0);
    if (m_doubt != trace::kNoDoubt) {
        publishDifference();
    }
    for (std::size_t i = 0; i < trace::kDataStreams; ++i) {
        // An earlier mapping stays: a thread may be copying an input from it.
        const long file = reopenDescriptor(data.agent, data.streams[i].descriptor, O_RDONLY | O_CLOEXEC);
        const std::uint64_t size = control.end.bytes[i];
        const void* bytes = m_streams[i].data();
        if (control.follows == 0 || size >= m_mappedBytes[i]) {
            kernel(SYS_madvise, bytes, m_streams[i].size(), MADV_DONTNEED);
            m_mappedBytes[i] = (control.follows != 0 ? 2 * size : size) + 1; // its log will grow
            bytes = file < 0 ? nullptr : mapAside(file, m_mappedBytes[i], PROT_READ);
        }
        const std::uint64_t ring = data.streams[i].ringBytes;
        const auto map = [](auto... arguments) { return fromWord<void*>(kernel(SYS_mmap, arguments...)); };
        if (bytes == nullptr || !trace::unrollRing(bytes, size, ring, static_cast<int>(file), map)) {
            end(PastEnd::Failed, "cannot map its data log");
        }
        if (kernel(SYS_lseek, file, 0, SEEK_END) < toWord(trace::fileBytesOf(size, ring)) ||
            state.position.bytes[i] > size) {
            damaged();
        }
        kernel(SYS_close, file);
        m_streams[i] = {static_cast<const std::byte*>(bytes), size};
    }
}

void CallReplayer::forgetLogBefore(std::uint64_t position) {
    std::ranges::fill(m_streams, std::span<const std::byte>());
    std::ranges::fill(m_mappedBytes, 0);
    m_start = position;
    m_afterEvent = std::max(m_afterEvent, position);
    m_vainSearches = {};
}

void CallReplayer::awaitLog() {
    while (m_control->follows != 0 && atEndOfLog()) {
        m_control->awaitsLog.store(1);
        kernel(SYS_kill, m_data->agent, SIGCHLD);
        while (m_control->awaitsLog.load() != 0) {
            futexWait(m_control->awaitsLog, 1, 1'000'000'000);
        }
        open(*m_data, *m_control, *m_state);
    }
}

void CallReplayer::end(PastEnd how, const char* format, ...) {
    std::va_list arguments;
    va_start(arguments, format);
    std::vsnprintf(m_control->reason, sizeof m_control->reason, format, arguments);
    va_end(arguments);
    publishEnd(how, false);
}

void CallReplayer::diverge(std::uint64_t event, const char* format, ...) {
    const auto used = std::size_t(std::snprintf(m_control->reason, sizeof m_control->reason,
                                                "diverged after event %" PRIu64 ": ", event));
    std::va_list arguments;
    va_start(arguments, format);
    std::vsnprintf(m_control->reason + used, sizeof m_control->reason - used, format, arguments);
    va_end(arguments);
    publishEnd(PastEnd::Failed, true);
}

void CallReplayer::publishEnd(PastEnd how, bool hasDiverged) {
    if (how == PastEnd::Failed && differs()) {
        const std::size_t used = std::strlen(m_control->reason);
        std::snprintf(m_control->reason + used, sizeof m_control->reason - used, "; before that it %s",
                      m_difference.cause);
    } else if (const char* more = m_suspicion; how == PastEnd::Failed && more != nullptr) {
        const std::size_t used = std::strlen(m_control->reason);
        std::snprintf(m_control->reason + used, sizeof m_control->reason - used, "%s", more);
    }
    if (hasDiverged && m_data->alone == 0 && hasOtherThreads()) {
        const std::size_t used = std::strlen(m_control->reason);
        std::snprintf(
            m_control->reason + used, sizeof m_control->reason - used,
            memoryCheck.isOn()
                ? "; if its threads race, use --serial-threads"
                : "; if its threads race, find the race with `check-threads`, or use --serial-threads");
    }
    if (how == PastEnd::Failed && m_control->nearAssignment.load() != 0) {
        how = PastEnd::Gap; // the assignment has led the live process elsewhere
    } else if (how == PastEnd::Failed && isPlainReplay(*m_control)) {
        m_data->unrepeatable.store(1);
    }
    m_control->ended.store(how, std::memory_order_release);
    kernel(SYS_kill, m_data->agent, SIGCHLD);
    if (trust().racePass != trace::RacePass::None) {
        kernel(SYS_exit_group, 0);
    }
    if (m_control->probe.attached.load() != 0) {
        trapProbe(m_control->probe, trace::ProbeTrap::Ended);
    }
    if (m_control == &m_data->replay) {
        // A rank that runs alone stays for its debugger. Otherwise it exits, so that a memory checker
        // reports.
        std::fflush(nullptr);
        while (debuggerIsThere()) {
            rank.header->threshold.store(0);
            holdIfWanted(m_state->event);
        }
        kernel(SYS_exit_group, 0);
    }
    while (true) {
        sleepInReplay(999'999'999);
    }
}

void CallReplayer::noteDifference(const char* format, ...) {
    std::va_list arguments;
    va_start(arguments, format);
    raiseDoubt(trace::kDifferent, 0, format, arguments);
    va_end(arguments);
}

void CallReplayer::noteDoubt(trace::Doubt doubt, Word site, const char* format, ...) {
    std::va_list arguments;
    va_start(arguments, format);
    raiseDoubt(doubt, site, format, arguments);
    va_end(arguments);
}

void CallReplayer::checkOrder() {
    if (const Word site = m_unorderedSite;
        site != 0 && m_doubt == trace::kNoDoubt && m_data->digest.wanted == 0) {
        noteDoubt(trace::kUnordered, site, "%s", m_unorderedWords.load());
    }
}

void CallReplayer::noteOperator(Word function) {
    auto& known = m_ownTrust.operators;
    const auto fits = [function](std::uint64_t one) { return one == 0 || toWord(one) == function; };
    if (auto* place = std::ranges::find_if(known, fits); place != std::end(known)) {
        *place = std::uint64_t(function);
    }
    if (m_trust != nullptr) {
        std::ranges::copy(known, m_trust->operators);
    }
}

bool CallReplayer::verifies() const {
    return m_control->verify.order.verifier != 0 || (m_data->alone != 0 && m_data->digest.wanted != 0);
}

bool CallReplayer::repeatsLiveRank() const {
    return m_data->descendsFromLive() && !memoryCheck.isOn() && !otherBuild.isOn() &&
           m_control->nearAssignment.load() == 0;
}

/// An omission stays the doubt, because it explains the differences that follow.
void CallReplayer::raiseDoubt(trace::Doubt doubt, Word site, const char* format, std::va_list arguments) {
    trace::Doubt before = m_doubt;
    if (trace::isSerious(before) || before == doubt || !m_doubt.compare_exchange_strong(before, doubt)) {
        return;
    }
    m_ownTrust.site = std::uint64_t(site);
    if (differs() && m_control->nearAssignment.load() == 0 && isPlainReplay(*m_control)) {
        m_data->unrepeatable.store(1);
    }
    m_difference.event = m_state->event;
    std::vsnprintf(m_difference.cause, sizeof m_difference.cause, format, arguments);
    const std::size_t used = std::strlen(m_difference.cause);
    if (const char* more = m_suspicion;
        differs() && more != nullptr && used + std::strlen(more) < sizeof m_difference.cause) {
        std::memcpy(m_difference.cause + used, more, std::strlen(more) + 1);
    }
    publishDifference();
}

void CallReplayer::publishDifference() {
    m_control->difference = m_difference;
    trust().site = m_ownTrust.site;
    m_control->differs.store(m_doubt, std::memory_order_release);
    kernel(SYS_kill, m_data->agent, SIGCHLD);
}

void CallReplayer::damaged() {
    end(PastEnd::Failed, "has a damaged data log after event %" PRIu64, m_state->event);
}

/// Null if the next call has no record.
const trace::CallRecord* CallReplayer::nextRecord() {
    std::uint64_t& position = m_state->position.bytes[trace::kCallStream];
    const std::uint64_t serial = m_state->position.calls + 1;
    while (position < m_streams[trace::kCallStream].size()) {
        if (m_next == nullptr) {
            m_next = trace::validRecord(m_streams[trace::kCallStream].subspan(position));
        }
        if (m_next == nullptr || m_next->call < serial) {
            damaged();
        }
        if (m_next->call > serial || trace::asInput(*m_next) == nullptr) {
            break;
        }
        if (const auto* input = trace::asThreadInput(*m_next);
            input != nullptr && input->key == trace::kCallerKey) {
            m_state->setCaller(static_cast<unsigned>(input->result));
            rank.programThreads.expectOtherCallers();
        }
        position += std::exchange(m_next, nullptr)->bytes;
    }
    return m_next != nullptr && m_next->call == serial ? m_next : nullptr;
}

std::span<const std::byte> CallReplayer::nextEffects(const char* name, std::uint32_t function,
                                                     std::uint64_t key) {
    const char* recorded = "another call";
    m_eventAfter = m_state->event;
    if (nextRecord() == nullptr) {
        if (const RepeatedCalls::Entry* entry = m_state->repeated.find(key)) {
            return {entry->effects, entry->size};
        }
    } else if (m_next->function != function) {
        const char* other = loggedFunctionName(m_next->function);
        if (other != nullptr) {
            recorded = other;
        } else if (m_next->function != trace::kCallbackRecord) {
            recorded = kValueFunction;
        }
    } else if (m_next->arguments != static_cast<std::uint32_t>(key)) {
        recorded = otherBuild.isOn() ? "other arguments" : "other arguments or another call site";
    } else {
        const std::span<const std::byte> effects = trace::effectsOf(*m_next);
        m_eventAfter = m_next->event;
        m_recordPosition = m_state->position.bytes[trace::kCallStream];
        if (m_eventAfter == m_state->event) {
            m_state->repeated.store(key, effects);
        }
        m_state->position.bytes[trace::kCallStream] += m_next->bytes;
        if (m_eventAfter != m_state->event) {
            m_afterEvent = m_state->position.bytes[trace::kCallStream];
        }
        m_next = nullptr;
        return effects;
    }
    diverge(m_state->event, "it calls %s, and the log has %s", name, recorded);
}

const trace::InputRecord* CallReplayer::findInput(const InputQuery& query, std::uint64_t& cursor) {
    const InputFinder finder{m_streams[trace::kCallStream], m_start, m_afterEvent,
                             m_state->position.bytes[trace::kCallStream],
                             isMainThread() ? &m_vainSearches : nullptr};
    return finder.find(query, m_state->event, cursor);
}

const trace::InputRecord* CallReplayer::inputAt(std::uint64_t position) const {
    const trace::CallRecord* record = position < callStream().size() && position % 8 == 0
                                          ? trace::validRecord(callStream().subspan(position))
                                          : nullptr;
    return record != nullptr ? trace::asInput(*record) : nullptr;
}

/// A timer in a task is read by whichever thread gets it.
void CallReplayer::skipClockReadings() {
    while (!atEndOfLog() && nextRecord() != nullptr && m_next->function < trace::kCallbackRecord) {
        noteDifference("reads a clock less often than it did live");
        nextEffects(kValueFunction, m_next->function, m_next->function + 1);
        finishCall();
    }
}

void CallReplayer::countEvent() {
    rank.header->pollOpen.store(m_state->pollOpen ? 1 : 0, std::memory_order_release);
    rank.header->eventCount.store(++m_state->event, std::memory_order_release);
    if (m_state->event == m_control->lastEvent) {
        end(PastEnd::Present, "reached its last event");
    }
    holdIfWanted(m_state->event);
}

void CallReplayer::enterCall() {
    if (m_state->position.calls + 1 == m_control->holdAtCall) {
        rank.header->threshold.store(m_control->holdEvent);
        holdIfWanted(m_state->event);
    }
}

void CallReplayer::finishCall() {
    m_extraReadings = 0;
    // Batch systems count the mapped pages of the log as memory of the job.
    constexpr std::uint64_t kMostMappedBytes = std::uint64_t{8} << 20;
    if (m_state->position.totalBytes() > m_releasedAt + kMostMappedBytes) [[unlikely]] {
        m_releasedAt = m_state->position.totalBytes();
        for (const std::span<const std::byte> stream : m_streams) {
            kernel(SYS_madvise, stream.data(), stream.size(), MADV_DONTNEED);
        }
    }
    trust().workerCalled.store(&thread != dataLog.owner ? 1 : 0, std::memory_order_relaxed);
    m_control->calls.store(++m_state->position.calls, std::memory_order_release);
}

/// As nextRecord(), but the inputs before it stay available.
const trace::CallRecord* CallReplayer::upcomingRecord() {
    const std::uint64_t position = m_state->position.bytes[trace::kCallStream];
    const trace::CallRecord* record = nextRecord();
    if (std::exchange(m_state->position.bytes[trace::kCallStream], position) != position) {
        m_next = nullptr;
    }
    return record;
}

std::uint32_t CallReplayer::upcomingFunction(std::uint32_t otherwise) {
    const trace::CallRecord* record = upcomingRecord();
    return record != nullptr ? record->function : otherwise;
}

unsigned CallReplayer::nextCaller() {
    upcomingRecord();
    return m_state->caller;
}

void CallReplayer::adoptSite(LoggedCall& call) {
    if (otherBuild.isOn() && !atEndOfLog()) {
        otherBuild.adoptSite(call, upcomingRecord(), m_state->event);
    }
}

bool CallReplayer::isNext(LoggedCall call, bool byCaller) {
    adoptSite(call);
    const trace::CallRecord* record = upcomingRecord();
    if (record == nullptr) {
        return m_state->repeated.find(call.key()) != nullptr;
    }
    if (const std::optional<std::uint64_t> key = suspendedKeyOf(*record)) {
        return *key == call.key();
    }
    // perform() has its own allowances for clock readings and for loops that poll a window.
    return (record->function == call.spec->id &&
            record->arguments == static_cast<std::uint32_t>(call.key())) ||
           (byCaller && (record->function <= trace::kCallbackRecord || !dataLog.windows.slots().empty()));
}

bool CallReplayer::hasRepeated(const LoggedCall& call) const {
    return call.events == Events::None && m_state->repeated.find(call.key()) != nullptr;
}

bool CallReplayer::passIdleCall() {
    if (const trace::CallRecord* record = upcomingRecord()) {
        bool isPlain = record->function > trace::kInputRecord;
        bool polls = false;
        trace::forEachEffect(trace::effectsOf(*record), [&](const Effect& effect) {
            polls = polls || effect.kind == EffectKind::PollFailed;
            isPlain =
                isPlain && (effect.kind <= EffectKind::StoreHandle || effect.kind == EffectKind::PollFailed);
        });
        if (!isPlain || (!polls && record->event != m_state->event)) {
            return false;
        }
        nextRecord();
        m_state->position.bytes[trace::kCallStream] += std::exchange(m_next, nullptr)->bytes;
        while (m_state->event < record->event) {
            m_state->pollOpen = true;
            countEvent();
        }
    }
    finishCall();
    return true;
}

Word CallReplayer::answerExtra(const LoggedCall& call) {
    Word result = MPI_SUCCESS;
    if (const RepeatedCalls::Entry* entry =
            hasRepeated(call) ? m_state->repeated.find(call.key()) : nullptr) {
        trace::forEachEffect({entry->effects, entry->size},
                             [&](const Effect& effect) { apply(call, effect, result); });
        emulate(call);
        return result;
    }
    for (const auto& [role, value] :
         {std::pair(Role::Flag, 0), {Role::OutCount, 0}, {Role::Index, MPI_UNDEFINED}}) {
        if (call.has(role)) {
            *call.get<int*>(role) = value;
        }
    }
    return result;
}

std::int64_t CallReplayer::value(std::uint32_t kind, std::span<std::byte> buffer, std::int64_t current) {
    // A garbage collector times itself with a processor clock, and runs at other times in a replay.
    while (!isProcessorClock(kind) && !atEndOfLog() && isProcessorClock(upcomingFunction(kind))) {
        noteDifference("reads a clock less often than it did live");
        const std::uint32_t skipped = nextRecord()->function;
        nextEffects(kValueFunction, skipped, skipped + 1);
        finishCall();
    }
    enterCall();
    if (atEndOfLog()) {
        end(PastEnd::Present, "calls %s", kValueFunction);
    }
    // A further reading repeats the last one. The limit ends a loop that waits for the clock.
    constexpr std::uint64_t kMostExtraReadings = 1'000'000;
    const RepeatedCalls::Entry* last = m_state->repeated.find(kind + 1);
    const bool mayLackRecord = last != nullptr && !RepeatedCalls::alwaysHasRecord(kind);
    const bool isRandom = kind == static_cast<std::uint32_t>(trace::ValueKind::Random);
    const bool extra = (buffer.empty() || isRandom) &&
                       upcomingFunction(mayLackRecord ? kind : trace::kCallbackRecord) != kind &&
                       ++m_extraReadings < kMostExtraReadings;
    // A library that MPI_Init has initialised live, such as hwloc, initialises itself in a replay.
    if (extra && !buffer.empty()) {
        noteDifference("asks for random bytes more often than it did live");
        return kernel(SYS_getrandom, buffer.data(), buffer.size(), 0);
    }
    std::int64_t result = current;
    std::span<const std::byte> effects;
    if (!extra) {
        effects = nextEffects(kValueFunction, kind, kind + 1);
    } else if (last != nullptr) {
        effects = std::span(last->effects, last->size);
    }
    trace::forEachEffect(effects, [&](const Effect& effect) {
        if (effect.kind == EffectKind::Result) {
            result = toWord(effect.value);
        } else if (effect.kind == EffectKind::Store && effect.value <= buffer.size()) {
            std::copy_n(reinterpret_cast<const std::byte*>(&effect + 1), effect.value, buffer.data());
        } else {
            diverge(m_state->event, "it asks for fewer random bytes");
        }
    });
    if (extra) {
        noteDifference("reads a clock more often than it did live");
    } else {
        finishCall();
    }
    return result;
}

void CallReplayer::countBegin(const LoggedCall& call, std::optional<std::uint64_t> lastEvent) {
    // A poll begins again if another thread's call has ended it meanwhile.
    const bool mayReopen = call.events == Events::Poll && lastEvent && m_state->isShared();
    if ((call.begun && !mayReopen) || call.events == Events::None) {
        return;
    }
    if (lastEvent && m_state->isShared()) { // each thread can have an open poll
        while (m_state->event < *lastEvent) {
            m_state->pollOpen = call.events == Events::Poll;
            countEvent();
        }
        return;
    }
    if (call.events == Events::Call && m_state->pollOpen) {
        m_state->pollOpen = false;
        countEvent();
    }
    if (!m_state->pollOpen) {
        m_state->pollOpen = call.events == Events::Poll;
        countEvent();
    }
}

std::optional<Callback> CallReplayer::nextCallback(const LoggedCall& call) {
    skipClockReadings();
    const trace::CallRecord* record = atEndOfLog() ? nullptr : nextRecord();
    if (record == nullptr || record->function != trace::kCallbackRecord || suspendedKeyOf(*record)) {
        return std::nullopt;
    }
    enterCall();
    const auto effects = nextEffects(call.spec->name, trace::kCallbackRecord, m_state->position.calls);
    Callback callback;
    if (effects.size() == sizeof(Effect) + sizeof callback) {
        std::memcpy(&callback, effects.data() + sizeof(Effect), sizeof callback);
    }
    if (!dataLog.callbacks.knows(callback)) {
        damaged();
    }
    if (callback.valueBase != 0) {
        callback.value = m_state->base(call, callback.valueBase);
    }
    countBegin(call, m_eventAfter);
    finishCall();
    return callback;
}

bool CallReplayer::passSuspension(const LoggedCall& call) {
    const trace::CallRecord* record = atEndOfLog() ? nullptr : nextRecord();
    if (record == nullptr || suspendedKeyOf(*record) != call.key()) {
        return false;
    }
    enterCall();
    nextEffects(call.spec->name, trace::kCallbackRecord, m_state->position.calls);
    countBegin(call, m_eventAfter);
    finishCall();
    return true;
}

/// The live rank has left a polling loop because of a write that landed after its last call.
bool CallReplayer::pollsOnceMore(const LoggedCall& call) {
    const trace::CallRecord* next = call.events == Events::None || atEndOfLog() ? nullptr : nextRecord();
    if (next == nullptr || next->arguments == static_cast<std::uint32_t>(call.key()) ||
        std::exchange(m_extraPoll, m_state->position.calls) == m_state->position.calls) {
        return false;
    }
    const trace::LogPosition position = m_state->position;
    const auto late =
        lateWindowChanges(m_streams[trace::kCallStream].subspan(position.bytes[trace::kCallStream]),
                          m_state->event, call.key());
    trace::forEachEffect(late, [&](const Effect& effect) {
        if (trace::changesWindow(effect.kind)) {
            noteDifference("polls a window with %s once more than it did live", call.spec->name);
            deliver(call, effect);
        }
    });
    m_state->position = position;
    if (!late.empty() && call.has(Role::Flag)) {
        *call.get<int*>(Role::Flag) = 0;
    }
    return !late.empty();
}

Word CallReplayer::perform(const LoggedCall& call) {
    const CallSpec& spec = *call.spec;
    if (!dataLog.windows.slots().empty() && pollsOnceMore(call)) [[unlikely]] {
        return MPI_SUCCESS;
    }
    enterCall();
    if (memoryCheck.isOn()) [[unlikely]] {
        memoryCheck.noteCall(call.key());
    }
    // The live rank may be inside this call. Then its begin can be reached, but not its end.
    const bool logged = !atEndOfLog();
    const std::span<const std::byte> effects =
        logged ? nextEffects(spec.name, spec.id, call.key()) : std::span<const std::byte>();
    bool ends = call.events != Events::None;
    bool hasWritten = !writtenData.empty();
    if (sendSampler.isOn() && logged && !call.resumed) {
        sendSampler.note(call, effects, *m_state, m_eventAfter);
    }
    trace::forEachEffect(effects, [&](const Effect& effect) {
        if (effect.kind == EffectKind::Sent && !call.resumed) {
            checkSent(call, effect);
        } else if (effect.kind == EffectKind::HandlersRan && rank.handlers.runs() < effect.value) {
            noteDoubt(trace::kIncomplete, call.site, "lacks signal %d, which the live run handled",
                      static_cast<int>(effect.offset));
        }
        ends = ends && effect.kind != EffectKind::PollFailed;
        hasWritten = hasWritten || effect.kind == EffectKind::Written;
    });
    if (hasWritten && logged && call.events == Events::Call) [[unlikely]] {
        writtenData.compare(call, effects);
    }
    if (changeList.isOn()) [[unlikely]] {
        changeList.note(call, effects, m_streams[trace::kContentStream]);
    }
    countBegin(call, logged ? std::optional(m_eventAfter - (ends ? 1 : 0)) : std::nullopt);
    if (!logged) {
        checkLastBuffers(call);
        end(PastEnd::Present, "calls %s", spec.name);
    }
    if (spec.action == Action::Allocate) {
        *fromWord<void**>(call.words[2]) = nullptr; // version 1 does not log the address
    }
    Word result = 0;
    trace::forEachEffect(effects, [&](const Effect& effect) { apply(call, effect, result); });
    if (result == MPI_SUCCESS) {
        emulate(call);
        if (variedReplay.isOn()) [[unlikely]] {
            mpiFileCopies.note(call);
        }
    }
    if (m_state->event + (ends ? 1 : 0) != m_eventAfter) {
        damaged();
    }
    if (ends) {
        m_state->pollOpen = false;
        countEvent();
    }
    finishCall();
    return result;
}

void CallReplayer::checkSent(const LoggedCall& call, const Effect& effect) {
    if (jointReplay.isOn()) [[unlikely]] {
        return jointReplay.checkSent(call, effect);
    }
    if (variedReplay.isOn()) [[unlikely]] {
        return variedReplay.noteSent(call, effect, *m_state, m_eventAfter);
    }
    if ((m_control->ignoresSends != 0 && !memoryCheck.isOn() && !verifies()) || otherBuild.isOn() ||
        sendSampler.isOn()) {
        return;
    }
    const std::byte* bytes = m_state->packed(effect, m_state->base(call, effect.base));
    if (memoryCheck.isOn()) {
        return memoryCheck.observer().noteMessage({bytes, bytes != nullptr ? effect.value : 0},
                                                  {m_eventAfter, trace::payloadOf(effect).hash, call.key()});
    }
    const std::uint64_t hash = trace::payloadOf(effect).hash;
    const trace::SecondSend send{m_state->position.calls, hash,
                                 bytes != nullptr ? trace::contentHash(bytes, effect.value) : ~hash};
    if (sendJudge.isSecondReplay()) {
        return sendJudge.report(send);
    }
    const bool regenerates = m_control->sendsDescriptor != 0; // the receiver then notes other bytes
    if (send.hash != hash && !regenerates) {
        const bool mustMatch = !m_data->descendsFromLive() && m_control->probe.enabled == 0 && !verifies();
        if (!mustMatch) {
            const std::span message(bytes, bytes != nullptr ? effect.value : 0);
            const std::span live = stackResidue.liveMessage(hash);
            if (unsetFill.explains(message, live)) {
                trust().excusedUnset = 1;
            } else if (!stackResidue.explains(message, live)) {
                noteDoubt(trace::kDifferent, call.site, "sends other data in %s than it did live",
                          call.spec->name);
            }
            return;
        }
        const SendJudge::Verdict verdict = sendJudge.judge(send, call.site);
        if (verdict == SendJudge::Verdict::Varies) {
            noteDifference("sends other data in %s, which also varies between replays. That comes from unset "
                           "bytes such as padding, addresses, process ids or the timing of threads",
                           call.spec->name);
            return;
        }
        const char* advice = "";
        if (verdict == SendJudge::Verdict::Departs && hasOtherThreads()) {
            advice = ". Two replays agree on that data. In the recorded run, its threads may have raced, "
                     "or an uninitialised variable or an input that is not logged may have had another value";
        } else if (verdict == SendJudge::Verdict::Departs) {
            advice = ". Two replays agree on that data. Either the environment, a library or another input "
                     "that is not logged has changed, or an uninitialised variable had another value in the "
                     "recorded run (see `stopline check --memory`)";
        } else if (m_data->alone != 0) {
            advice = ". If only unset bytes or addresses differ, use --ignore-sends";
        }
        end(PastEnd::Failed, "diverged at event %" PRIu64 ": %s sends other data than in the recorded run%s",
            m_state->event + 1, call.spec->name, advice);
    }
    if (regenerates) {
        const trace::SentMessage message{hash, effect.value};
        const long file = reopenDescriptor(m_data->agent, m_control->sendsDescriptor, O_WRONLY | O_CLOEXEC);
        if (writeFully(file, &message, sizeof message, m_sendsLength) != 0 ||
            writeFully(file, bytes, effect.value, m_sendsLength + sizeof message) != 0) {
            end(PastEnd::Failed, "has no memory for the messages that it regenerates");
        }
        kernel(SYS_close, file);
        m_sendsLength += sizeof message + effect.value;
        kernel(SYS_kill, m_data->agent, SIGCHLD);
    }
}

void CallReplayer::apply(const LoggedCall& call, const Effect& effect, Word& result) {
    auto* const target =
        fromWord<void*>(effect.kind == EffectKind::Store
                            ? dataLog.addresses.locate(m_state->base(call, effect.base), effect.offset)
                            : m_state->base(call, effect.base) + effect.offset);
    const auto storeWord = [target](Word word) { std::memcpy(target, &word, sizeof word); };
    switch (effect.kind) {
    case EffectKind::Result:
        result = toWord(effect.value);
        return;
    case EffectKind::ResultHandle:
        result = handle(call, effect.value);
        return;
    case EffectKind::Store:
        if (call.spec->action == Action::Bcast && effect.base == call.argument(Role::SendBuffer) &&
            (memoryCheck.isOn() || variedReplay.variesProcess() || variedReplay.leaps())) {
            return; // the root keeps its unset or changed bytes
        }
        // MPI does not write the buffer of a root, so a watchpoint must not see a store of equal bytes.
        if (call.spec->action != Action::Bcast || std::memcmp(target, &effect + 1, effect.value) != 0) {
            std::memcpy(target, &effect + 1, effect.value);
        }
        return;
    case EffectKind::StoreHandle:
        return storeWord(handle(call, effect.value));
    case EffectKind::Remember:
        if (!m_state->remember(effect.value, toWord(target))) {
            damaged();
        }
        return;
    case EffectKind::StorePointer:
        return storeWord(m_state->base(call, effect.value));
    case EffectKind::StoreInteger: {
        int& attribute = m_attributes[static_cast<std::size_t>(call.words[1]) % std::size(m_attributes)];
        attribute = static_cast<int>(effect.value);
        return storeWord(toWord(&attribute));
    }
    case EffectKind::Callbacks:
        return; // the hashes of the sends still check the result
    case EffectKind::Gap:
        end(PastEnd::Gap, "cannot replay %s at event %" PRIu64 ", which %s", call.spec->name, m_state->event,
            gapText(static_cast<GapCause>(effect.value)));
    case EffectKind::Received:
    case EffectKind::Produced:
    case EffectKind::WindowWritten:
    case EffectKind::WindowChanged:
        return deliver(call, effect);
    case EffectKind::RegionAdded:
    case EffectKind::RegionRemoved:
    case EffectKind::WindowPointer:
    case EffectKind::WindowProperty:
        if (!m_windows.apply(call, effect)) {
            end(PastEnd::Failed, "cannot restore the window memory of %s", call.spec->name);
        }
        return;
    case EffectKind::Arrived:
        return deliverEarly(call, effect);
    case EffectKind::PeerCount:
        result = communicatorWithPeers(effect.value);
        return;
    case EffectKind::ScanSkipped:
    case EffectKind::ScanDeferred:
        if (!differs() && (effect.kind == EffectKind::ScanSkipped || missesWindowChanges(effect))) {
            noteDoubt(trace::kIncomplete, call.site,
                      "has a window that is too large to compare at every call");
        }
        return;
    case EffectKind::Unwatched:
        if (effect.base == trace::kAbandonedBuffer) {
            noteDoubt(trace::kIncomplete, call.site,
                      "has not waited for its previous receive into this buffer, so the log lacks that data");
        }
        return;
    case EffectKind::ScanResumed:
    case EffectKind::RacingChanges:
    case EffectKind::Written:
    case EffectKind::WindowTarget:
    case EffectKind::WindowWriter:
    case EffectKind::PollEnded:
    case EffectKind::HandlersRan:
    case EffectKind::Count:
    case EffectKind::PollFailed:
    case EffectKind::Sent:
    case EffectKind::Packed:
    case EffectKind::Neighbors:
        return;
    }
}

bool CallReplayer::missesWindowChanges(const Effect& deferred) {
    // The present record can have the scan too.
    std::uint64_t position = m_recordPosition;
    const Effect* resumed = nullptr;
    if (position >= m_constantUntil) {
        for (const trace::CallRecord* record = nullptr;
             resumed == nullptr && (record = trace::validRecord(callStream().subspan(position))) != nullptr;
             position += record->bytes) {
            m_constantUntil = position;
            trace::forEachEffect(trace::effectsOf(*record), [&](const Effect& effect) {
                if (effect.kind == EffectKind::ScanResumed && &effect > &deferred && resumed == nullptr) {
                    resumed = &effect;
                }
            });
        }
        m_scanResumes = resumed != nullptr;
    }
    return resumed != nullptr ? resumed->value != 0 : !m_scanResumes && deferred.value != 0;
}

/// The contents can be those of a message that was dropped. They then come with its completion.
void CallReplayer::deliverEarly(const LoggedCall& call, const Effect& effect) {
    const trace::Payload& payload = trace::payloadOf(effect);
    const std::span<const std::byte> contents = m_streams[trace::kContentStream];
    if (payload.position > contents.size() || effect.value > contents.size() - payload.position) {
        damaged();
    }
    const std::byte* bytes = contents.data() + payload.position;
    if (trace::contentHash(bytes, effect.value) != payload.hash) {
        return m_control->awaitsContents != 0 ? void() : damaged();
    }
    const Word start = m_state->base(call, effect.base);
    trace::forEachBlock(effect, [&](std::int64_t offset, std::uint64_t size) {
        std::memcpy(fromWord<void*>(dataLog.addresses.locate(start, offset)), bytes, size);
        bytes += size;
    });
}

void CallReplayer::deliver(const LoggedCall& call, const Effect& effect) {
    const trace::Payload& payload = trace::payloadOf(effect);
    if (payload.position == trace::kAbsentContents && jointReplay.isOn()) [[unlikely]] {
        return jointReplay.deliver(call, effect);
    }
    const std::span<const std::byte> contents = m_streams[trace::kContentStream];
    if (payload.position > contents.size() || effect.value > contents.size() - payload.position) {
        damaged();
    }
    const std::byte* bytes = contents.data() + payload.position;
    while (true) {
        const std::uint32_t restored = m_data->restored.load(std::memory_order_acquire);
        const bool isRegenerated = (m_control->awaited.load() & trace::kIsRegenerated) != 0;
        if (trace::contentHash(bytes, effect.value) == payload.hash) {
            break;
        }
        if (isRegenerated) {
            noteDoubt(
                trace::kDifferent, call.site,
                "receives other data in %s than it did live, because a replay of its sender has other bytes",
                call.spec->name);
            break;
        }
        // The data may have arrived before this replay's checkpoint, where the log is gone.
        if (effect.base >= trace::kArgumentBases && !trace::changesWindow(effect.kind) &&
            m_control->awaitsContents == 0 &&
            payload.position < m_state->position.bytes[trace::kContentStream]) {
            const std::byte* present = m_state->packed(effect, m_state->base(call, effect.base));
            if (present != nullptr && trace::contentHash(present, effect.value) == payload.hash) {
                return;
            }
        }
        if (m_control->awaitsContents == 0 || effect.kind != EffectKind::Received) {
            damaged();
        }
        if (std::uint64_t none = 0; m_control->awaited.compare_exchange_strong(none, payload.position + 1)) {
            kernel(SYS_kill, m_data->agent, SIGCHLD);
        }
        futexWait(m_data->restored, restored, 100'000'000);
    }
    m_control->awaited.store(0, std::memory_order_relaxed);
    if (!trace::changesWindow(effect.kind) && memoryCheck.isOn()) [[unlikely]] {
        deliverChecked(call, effect, bytes);
    } else if (!trace::changesWindow(effect.kind)) {
        if (variedReplay.isOn()) [[unlikely]] {
            bytes = variedReplay.delivery(call, effect, *m_state, m_eventAfter, bytes);
        }
        const Word start = m_state->base(call, effect.base);
        trace::forEachBlock(effect, [&](std::int64_t offset, std::uint64_t size) {
            std::memcpy(fromWord<void*>(dataLog.addresses.locate(start, offset)), bytes, size);
            bytes += size;
        });
    } else if (!WindowReplayer::store(effect, bytes)) {
        damaged();
    }
    std::uint64_t& consumed = m_state->position.bytes[trace::kContentStream];
    consumed = std::max(consumed, payload.position + effect.value);
}

void CallReplayer::deliverChecked(const LoggedCall& call, const Effect& effect, const std::byte* bytes) {
    EffectObserver& observer = memoryCheck.observer();
    const Word start = m_state->base(call, effect.base);
    const bool isResult = effect.runs == 0 && reducesNow(call);
    std::uint64_t done = 0;
    trace::forEachBlock(effect, [&](std::int64_t offset, std::uint64_t size) {
        const std::span piece(fromWord<std::byte*>(dataLog.addresses.locate(start, offset)), size);
        if (isResult &&
            isInPlace(call.get<const void*>(Role::SendBuffer))) { // the log has at most a part of that input
            observer.noteMessage(piece, {m_eventAfter, 0, call.key()});
        }
        std::memcpy(piece.data(), bytes + done, size);
        observer.spoilMessage(piece, done, {m_eventAfter, trace::payloadOf(effect).hash});
        if (isResult) {
            observer.spoilResult(piece, m_eventAfter);
        }
        done += size;
    });
}

/// Handles keep their recorded values, but no object stands behind a new one. Open MPI's Fortran layer reads
/// the Fortran number from a request object, so it gets an object in which every field is that number.
Word CallReplayer::handle(const LoggedCall& call, std::uint64_t encoded) {
    constexpr Word kFields = 64;
    constexpr Word kRequests = Word{1} << 20;
    if (call.spec->action != Action::RequestFromFortran || isPredefinedHandle(encoded) || encoded == 0) {
        libraryHeap.claim(encoded, kFields * sizeof(int));
        return decodeHandle(encoded);
    }
    if (m_fortranRequests == nullptr) {
        m_fortranRequests =
            static_cast<int*>(mapAside(-1, kRequests * kFields * sizeof(int), PROT_READ | PROT_WRITE));
    }
    const Word number = call.words[0];
    if (m_fortranRequests == nullptr || number < 0 || number >= kRequests) {
        end(PastEnd::Failed, "has too many Fortran requests");
    }
    int* object = m_fortranRequests + number * kFields;
    std::fill_n(object, kFields, static_cast<int>(number));
    return toWord(object);
}

/// Results that are addresses of this process cannot come from the log.
void CallReplayer::emulate(const LoggedCall& call) {
    if (call.spec->action == Action::GetAddress) {
        *fromWord<MPI_Aint*>(call.words[1]) = call.words[0];
    } else if (call.spec->action == Action::Allocate) {
        if (libraryHeap.claim(*fromWord<std::uintptr_t*>(call.words[2]),
                              static_cast<std::size_t>(call.words[0]))) {
            return;
        }
        void* memory = std::malloc(static_cast<std::size_t>(call.words[0]));
        if (memory == nullptr || !m_allocated.reserve(m_allocatedCount + 1)) {
            end(PastEnd::Failed, "has no memory for MPI_Alloc_mem");
        }
        *fromWord<void**>(call.words[2]) = m_allocated[m_allocatedCount++] = memory;
    } else if (call.spec->action == Action::Deallocate) {
        void** const last = m_allocated.data() + m_allocatedCount;
        if (void** found = std::find(m_allocated.data(), last, fromWord<void*>(call.words[0]));
            found != last) {
            std::free(*found);
            *found = m_allocated[--m_allocatedCount];
        }
    } else if (call.spec->action == Action::Finalize) {
        rank.recording.store(false, std::memory_order_relaxed);
    }
}

} // namespace stopline::preload
