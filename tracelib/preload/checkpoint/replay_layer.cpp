#include "tracelib/preload/checkpoint/replay_layer.h"

#include "tracelib/preload/checkpoint/fork_safety.h"
#include "tracelib/preload/checkpoint/gpu_use.h"
#include "tracelib/preload/checkpoint/handler_counter.h"
#include "tracelib/preload/checkpoint/signals.h"
#include "tracelib/preload/checks/library_fault.h"
#include "tracelib/preload/datalog/probe.h"
#include "tracelib/preload/inputs/input_call.h"
#include "tracelib/preload/inputs/sent.h"
#include "tracelib/preload/inputs/values_impl.h"
#include "tracelib/preload/python/python_rank.h"
#include "tracelib/preload/watch/memory_watcher.h"

#include <cstdio>
#include <cstdlib>
#include <fcntl.h>

namespace stopline::preload {

using trace::CheckpointKind;
using trace::DataLimit;
using trace::PastEnd;

constinit ReplayLayer replayLayer{};

namespace {

/// Checkpoints forced by calls that cannot be replayed, between two periodic ones.
constexpr unsigned kMostGapCheckpoints = 8;

} // namespace

void ReplayLayer::open(int (*openFile)(std::int32_t number, int flags)) {
    std::int32_t descriptor = 0;
    std::memcpy(&descriptor, reinterpret_cast<const std::byte*>(rank.header) + trace::kDataDescriptorOffset,
                sizeof descriptor);
    const int file = descriptor > 0 ? openFile(descriptor, O_RDWR) : -1;
    if (file < 0) {
        return;
    }
    m_control = static_cast<trace::DataControl*>(mapAside(file, sizeof *m_control, PROT_READ | PROT_WRITE));
    kernel(SYS_close, file);
    if (m_control == nullptr || m_control->version != trace::kDataLogVersion) {
        return;
    }
    m_thread = &thread;
    if (m_control->claimed.exchange(1) != 0 && m_control->alone == 0) {
        m_control->limit.store(DataLimit::Exec);
        return;
    }
    if (m_control->alone != 0) {
        startReplay(m_control->replay);
        startWatching();
    } else {
        m_logger.open(*m_control, m_state);
        m_mode = Mode::Log;
    }
    InputCall::enable();
    handlerCounter.start();
    if (m_control->interval != 0) {
        programSignals.reserve(trace::kCheckpointSignal, onSignal, true);
        setInCall(true);
        checkpoint(CheckpointKind::AtEvent);
        leaveCall();
    }
}

void ReplayLayer::setInCall(bool inCall) {
    // The checkpoint signal can come between any two instructions, and m_inCall keeps it from switching
    // modes.
    std::atomic_signal_fence(std::memory_order_seq_cst);
    m_inCall.store(true, std::memory_order_relaxed);
    std::atomic_signal_fence(std::memory_order_seq_cst);
    (replays() ? m_replay->inCall : m_control->inCall).store(inCall ? 1 : 0, std::memory_order_relaxed);
    std::atomic_signal_fence(std::memory_order_seq_cst);
    m_inCall.store(inCall, std::memory_order_relaxed);
}

void ReplayLayer::wakeAgent() const {
    if (replays()) {
        kernel(SYS_kill, m_control->agent, SIGCHLD);
    }
}

void ReplayLayer::endLog(DataLimit limit) {
    if (m_mode == Mode::Log) {
        m_logger.end(limit);
    }
}

void ReplayLayer::onOpened(int descriptor) {
    if (m_mode == Mode::Log && m_control->interval != 0 && gpuUse.examineDescriptor(descriptor)) {
        m_logger.end(DataLimit::Gpu);
    }
}

/// Local calls of other threads go to MPI, whose state a checkpoint has.
void ReplayLayer::calledByOtherThread(Events events) {
    if (events != Events::None && replays()) {
        m_replayer.end(PastEnd::Failed, "calls MPI from several threads");
    } else if (events != Events::None) {
        m_logger.end(DataLimit::Threads);
    }
}

bool ReplayLayer::concernsAbort() {
    if (&thread == m_thread) {
        return concerns(Events::Call);
    }
    if (replays()) { // the main thread may have made further calls before the live worker came here
        for (const timespec pause{0, 1'000'000}; m_replay->calls.load() < m_replay->end.calls;) {
            kernel(SYS_nanosleep, &pause, 0);
        }
        if (!isProbe()) {
            rank.header->eventCount.store(m_state.event + 1);
            holdIfWanted(m_state.event + 1);
        }
        m_replayer.end(PastEnd::Present, "calls MPI_Abort");
    }
    return false;
}

void ReplayLayer::checkAssignments(bool runs) {
    const auto* next = m_assignments.next(m_control->assignments);
    if (next == nullptr || m_state.position.calls < next->calls) [[likely]] {
        return;
    }
    const bool passed = m_state.position.calls > next->calls;
    if (passed && !isProbe()) {
        m_replay->calls.store(next->calls); // as if it had failed in that call
        m_replayer.end(PastEnd::Gap, "has no checkpoint after your assignment");
    }
    m_replay->nearAssignment.store(1);
    if (runs && (passed || !next->inCall)) {
        m_replayer.noteDifference("%s", trace::kLacksAssignment);
    }
}

void ReplayLayer::leaveCall() {
    if (isLive() && m_assignments.publish(m_control->assignments, {m_state.position.calls - 1, true}))
        [[unlikely]] {
        checkpoint(m_state.event != m_eventAtEntry && !m_state.pollOpen ? CheckpointKind::AtEvent
                                                                        : CheckpointKind::AfterLocalCall);
    }
    if (replays()) {
        m_replayer.awaitLog();
    }
    setInCall(false);
    if (isProbe() && m_replay->probe.afterCalls == m_state.position.calls) [[unlikely]] {
        trapProbe(m_replay->probe, trace::ProbeTrap::AfterCall);
    }
    if (replays()) {
        checkAssignments(true);
    }
    if (memoryWatcher != nullptr) [[unlikely]] {
        watchedCallEnds(m_call, m_state.event);
    }
}

void ReplayLayer::enterCall(const LoggedCall* call) {
    if (memoryWatcher != nullptr) [[unlikely]] {
        watchedCallBegins();
    }
    if (isProbe() && m_replay->probe.beforeCall == m_state.position.calls + 1) [[unlikely]] {
        m_replay->probe.call =
            call != nullptr ? describeForProbe(*call, m_state, m_mpiIsReady) : trace::CallFacts{};
        trapProbe(m_replay->probe, trace::ProbeTrap::BeforeCall);
    }
    setInCall(true);
    if (!replays() && m_state.position.totalBytes() > m_control->logCeiling.load(std::memory_order_relaxed))
        [[unlikely]] {
        awaitShadow();
    }
    m_eventAtEntry = m_state.event;
    if (isLive() && m_assignments.publish(m_control->assignments, {m_state.position.calls, false}))
        [[unlikely]] {
        checkpoint(CheckpointKind::BeforeCall);
    }
    if (replays() && call != nullptr && call->events != Events::None && !m_state.pollOpen) {
        m_output.unbuffer();
        m_output.compare(m_replayer, m_state.position.calls + 1);
    }
    if (isLive() && m_control->holdAtCall.load(std::memory_order_relaxed) == m_state.position.calls + 1)
        [[unlikely]] {
        rank.header->threshold.store(m_state.event);
        holdIfWanted(m_state.event);
    }
}

bool ReplayLayer::beginCall() {
    const LibraryWork work(trace::LibraryPart::DataLog, LibraryWork::Reads::Anything);
    const int savedErrno = errno;
    enterCall(&m_call);
    const CallSpec& spec = *m_call.spec;
    if (spec.limit != DataLimit::None) [[unlikely]] {
        endLog(spec.limit);
    }
    if (m_call.events != Events::None && m_control->interval != 0 && checkpointIsDue()) [[unlikely]] {
        m_gapCheckpoints = 0;
        checkpoint(CheckpointKind::BeforeCall);
    }
    if (spec.action == Action::CreateKey) [[unlikely]] {
        attributeCallbacks.add(m_call);
    }
    const bool replayed = replays();
    if (replayed) {
        replayCallbacks();
        m_result = m_replayer.perform(m_call);
        leaveCall();
    } else {
        if (spec.action == Action::Init) [[unlikely]] {
            m_checkpointer.threads().beforeMpiInit();
        }
        m_logger.before(m_call);
    }
    errno = savedErrno;
    return replayed;
}

void ReplayLayer::end(Word result) {
    const LibraryWork work(trace::LibraryPart::DataLog, result == MPI_SUCCESS ? LibraryWork::Reads::Accepted
                                                                              : LibraryWork::Reads::Anything);
    const int savedErrno = errno;
    const bool replayable = m_logger.after(m_call, result);
    if (m_logger.ended()) [[unlikely]] {
        m_mode = Mode::Off;
        m_logger.windows().close();
    } else if (m_call.spec->action == Action::Init) [[unlikely]] {
        m_checkpointer.threads().afterMpiInit(*m_control);
        m_mpiIsReady = true;
        forkSafety.afterMpiInit();
        checkpoint(CheckpointKind::AtEvent);
    } else if (!replayable && m_gapCheckpoints++ < kMostGapCheckpoints) [[unlikely]] {
        checkpoint(m_call.spec->events == Events::None ? CheckpointKind::AfterLocalCall
                                                       : CheckpointKind::AtEvent);
    }
    leaveCall();
    errno = savedErrno;
}

int ReplayLayer::callBack(Callback callback, void* copy, int* flag) {
    if (m_callbacks == CallLogger::kMostNestedCallbacks) {
        endLog(DataLimit::Function);
    }
    if (m_mode != Mode::Log || m_logger.ended() || !rank.owner || &thread != m_thread || !m_inCall) {
        return attributeCallbacks.invoke(callback, copy, flag);
    }
    m_logger.beginCallback(m_call, callback, flag != nullptr, m_callbacks);
    const int result = runCallback(callback, copy, flag);
    m_logger.endCallback(m_callbacks);
    return result;
}

void ReplayLayer::replayCallbacks() {
    while (const std::optional<Callback> callback = m_replayer.nextCallback(m_call)) {
        void* copy = nullptr;
        int flag = 0;
        const std::uint32_t traced = m_call.events != Events::None ? 1 : 0;
        thread.depth += traced;
        runCallback(*callback, static_cast<void*>(&copy),
                    callback->copyBase != Callback::kDeletes ? &flag : nullptr);
        thread.depth -= traced;
    }
}

/// The parts of the interrupted call before and after the callback count as two calls.
int ReplayLayer::runCallback(const Callback& callback, void* copy, int* flag) {
    const LoggedCall interrupted = m_call;
    ++m_callbacks;
    leaveCall();
    const int result = attributeCallbacks.invoke(callback, copy, flag);
    if (flag != nullptr && *flag != 0) {
        m_state.remember(callback.copyBase, toWord(*static_cast<void**>(copy)));
    }
    m_call = interrupted;
    m_call.begun = true;
    enterCall(&m_call);
    --m_callbacks;
    return result;
}

bool ReplayLayer::beginValue(std::uint32_t kind, std::span<std::byte> buffer, std::int64_t current) {
    enterCall(nullptr);
    if (!replays()) {
        return false;
    }
    m_result = m_replayer.value(kind, buffer, current);
    leaveCall();
    return true;
}

void ReplayLayer::endValue(std::uint32_t kind, std::int64_t value, std::span<const std::byte> bytes) {
    if (!m_logger.ended()) {
        m_logger.value(kind, value, bytes);
    }
    leaveCall();
}

TimeNs ReplayLayer::now() const {
    return replays() ? m_replayOrigin + kernelTime(CLOCK_THREAD_CPUTIME_ID) : executionTime(clockNow());
}

/// The log would otherwise be discarded before the shadow has replayed it.
void ReplayLayer::awaitShadow() const {
    kernel(SYS_kill, m_control->agent, SIGCHLD);
    for (const timespec pause{0, 500'000}; m_state.position.totalBytes() > m_control->logCeiling.load();) {
        kernel(SYS_nanosleep, &pause, 0);
    }
}

bool ReplayLayer::checkpointIsDue() {
    const auto isDue = [this] {
        return m_schedule.isDue(*m_control, m_state.event, m_state.position.totalBytes(), now());
    };
    if (!replays()) {
        return m_state.event > 0 && m_control->forkHazard.load() == trace::ForkHazard::None && isDue();
    }
    if (m_replay->laysCheckpoints != 0) {
        return m_schedule.isDueBefore(m_replay->lastEvent, m_state.event, now());
    }
    return (m_control->alone != 0 || m_replay->follows != 0) && !isProbe() && isDue();
}

void ReplayLayer::checkpoint(CheckpointKind kind) {
    if (!ProgramSignals::hasHandler(trace::kCheckpointSignal, onSignal)) {
        m_control->interval = 0; // also when the program has taken the signal over
    }
    // A past process could not return from a callback into MPI.
    if (m_control->interval == 0 || (!replays() && (m_logger.ended() || m_callbacks != 0))) {
        return;
    }
    if (isLive() && gpuUse.forbidsFork()) {
        // A shadow could not stand in either, because it would need the device.
        m_control->refusal = DataLimit::Gpu;
        endLog(DataLimit::Gpu);
        m_control->interval = 0;
        return;
    }
    const LibraryWork work(trace::LibraryPart::DataLog, LibraryWork::Reads::Accepted);
    m_output.compare(m_replayer, m_state.position.calls + 1);
    m_output.beforeCheckpoint(*m_control);
    trace::CheckpointInfo info;
    info.kind = kind;
    info.replayed = !replays() ? 0 : m_replay->follows != 0 ? trace::kStandsInForLive : 1;
    info.inexact = m_replayer.differs() ? 1 : 0;
    info.event = m_state.event;
    info.stop = kind != CheckpointKind::AtStop ? 0
                : isProbe()                    ? m_replay->probe.stop
                                               : m_control->stop.load();
    const std::uint32_t assigned = m_assignments.count();
    const bool afterCall = kind == CheckpointKind::AtEvent || kind == CheckpointKind::AfterLocalCall;
    const std::uint64_t segment = m_state.position.calls - (afterCall ? 1 : 0);
    if (isLive() &&
        m_assignments.publish(m_control->assignments, {segment, kind != CheckpointKind::AtStop})) {
        info.afterAssignment = kind != CheckpointKind::AtStop || m_assignments.count() != assigned ? 1 : 0;
        if (kind != CheckpointKind::AtStop) {
            info.stop = trace::assignmentStop(segment + 1);
            m_assignments.checkpointTaken();
        }
    }
    if (!replays() && forkSafety.hazard() != trace::ForkHazard::None) {
        if (m_control->forkHazard.load() == trace::ForkHazard::None) {
            m_control->logCeiling =
                m_state.position.totalBytes() + m_control->logStep; // until the shadow runs
            m_control->forkHazard = forkSafety.hazard();
        }
        return;
    }
    info.assignments = m_assignments.count();
    info.position = m_state.position;
    info.time = now();
    const TimeNs begin = kernelTime(CLOCK_THREAD_CPUTIME_ID);
    trace::CheckpointSlot* own =
        isProbe() && m_replay->probe.privateCheckpoint != 0 ? &m_replay->ownSlot : nullptr;
    if (trace::PastControl* past = m_checkpointer.take(*m_control, info, isProbe(), own)) {
        becomePast(*past, info);
        return;
    }
    if (!replays() && m_control->refusal.load() == DataLimit::None) {
        m_logger.windows().noteCheckpoint();
    }
    if (kind != CheckpointKind::AtStop) {
        m_schedule.taken(info, now(), kernelTime(CLOCK_THREAD_CPUTIME_ID) - begin);
    }
}

void ReplayLayer::startReplay(trace::ReplayControl& control) {
    m_mode = Mode::Replay;
    m_replay = &control;
    libraryHeap.startReplay();
    rank.phase = m_state.event == 0 ? Phase::Outside : Phase::Ending; // nothing may ask MPI for progress
    sent.setOn(false);
    sent.hashes = false;
    following.on = false;
    rank.header->stagedFirst.store(0); // events are counted, but not staged
    m_replayer.open(*m_control, control, m_state);
}

void ReplayLayer::becomePast(trace::PastControl& past, const trace::CheckpointInfo& info) {
    rank.header = &past.header;
    past.header.eventCount.store(m_state.event);
    past.header.pollOpen.store(m_state.pollOpen ? 1 : 0);
    startReplay(past.replay);
    enterPythonPast(isProbe());
    setInCall(true);
    m_replayer.awaitLog();
    m_replayOrigin = info.time;
    m_schedule.taken(info, info.time, 0);
    // To show a stop exactly, the other threads must stay where they were until the user goes on.
    const bool staysHere = past.header.threshold.load() <= m_state.event;
    const bool showsStop = staysHere && info.kind == CheckpointKind::AtStop;
    if (const char* problem = m_checkpointer.resume(showsStop ? &past.replay.interactive : nullptr)) {
        m_replayer.end(PastEnd::Failed, "%s", problem);
    }
    m_output.start(*m_control, past.replay);
    checkAssignments(info.kind == CheckpointKind::AtStop && !showsStop);
    if (isProbe()) {
        startProbe(past.replay.probe);
    }
    holdIfWanted(m_state.event);
}

void ReplayLayer::onSignal(int number, siginfo_t* info, void* context) {
    if (info->si_code != SI_TKILL) {
        programSignals.forward(number, info, context);
        return;
    }
    const LibraryScope scope;
    const int savedErrno = errno;
    ReplayLayer& self = replayLayer;
    if (&thread != self.m_thread) {
        self.m_checkpointer.threads().park();
    } else if (self.concerns(Events::None) && (!thread.inInput || self.replays())) {
        const std::uint64_t shown = self.isProbe() ? self.m_replay->shownThread : 0;
        self.setInCall(true);
        self.checkpoint(CheckpointKind::AtStop);
        self.setInCall(false);
        self.threads().yieldTo(fromWord<void*>(toWord(shown)));
    }
    programSignals.unblockReserved(maskAfterHandler(context));
    errno = savedErrno;
}

void ReplayLayer::beforeExit() {
    // MPI's own exit handlers must not run in a past process: they would wait for threads that it lacks.
    if (replays() && m_control->alone == 0 && m_replayer.atEndOfLog()) {
        m_replayer.end(PastEnd::Present, "exits");
    }
}

} // namespace stopline::preload
