#include "tracelib/preload/entry/stages/replay_layer.h"

#include "tracelib/format/control/recorder_holds.h"
#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/base/unset_fill.h"
#include "tracelib/preload/entry/stages/fatal_end.h"
#include "tracelib/preload/features/checkpoint/final_state.h"
#include "tracelib/preload/features/checkpoint/history_pause.h"
#include "tracelib/preload/features/checkpoint/image_point.h"
#include "tracelib/preload/features/checkpoint/shadow_affinity.h"
#include "tracelib/preload/features/checks/checks.h"
#include "tracelib/preload/features/checks/contribution_log.h"
#include "tracelib/preload/features/checks/end_stacks.h"
#include "tracelib/preload/features/checks/nan_watch.h"
#include "tracelib/preload/features/faults/crash_watch.h"
#include "tracelib/preload/features/faults/library_fault.h"
#include "tracelib/preload/features/files/past.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/features/inputs/shared_mappings.h"
#include "tracelib/preload/features/python/python_rank.h"
#include "tracelib/preload/features/sent/sent.h"
#include "tracelib/preload/features/threads/local_calls.h"
#include "tracelib/preload/features/threads/runtime_regions.h"
#include "tracelib/preload/features/threads/thread_slots.h"
#include "tracelib/preload/features/threads/worker_rest.h"
#include "tracelib/preload/features/watch/memory_watcher.h"
#include "tracelib/preload/logs/data/change_list.h"
#include "tracelib/preload/logs/data/init_effects.h"
#include "tracelib/preload/logs/data/joint_replay.h"
#include "tracelib/preload/logs/data/log_reading.h"
#include "tracelib/preload/logs/data/other_build.h"
#include "tracelib/preload/logs/data/probe.h"
#include "tracelib/preload/logs/data/send_judge.h"
#include "tracelib/preload/logs/data/send_sampler.h"
#include "tracelib/preload/logs/data/stack_residue.h"
#include "tracelib/preload/logs/values/values.h"
#include "tracelib/preload/rank/memory/memory_check.h"
#include "tracelib/preload/rank/process/checkpoint_signal.h"
#include "tracelib/preload/rank/process/library_work.h"
#include "tracelib/preload/rank/process/program_timers.h"
#include "tracelib/preload/rank/process/signals.h"

#include <cstdio>
#include <cstdlib>
#include <fcntl.h>

namespace stopline::preload {

using trace::CheckpointKind;
using trace::DataLimit;
using trace::PastEnd;

constinit ReplayLayer replayLayer{};
__thread ThreadCall threadCall __attribute__((tls_model("initial-exec")));

namespace {

/// Checkpoints forced by calls that cannot be replayed, between two periodic ones.
constexpr unsigned kMostGapCheckpoints = 8;

constinit ContributionLog contributionLog;

/// The first replay of another build takes the checkpoints of that build's history.
bool leadsOtherBuild() {
    return otherBuild.isOn() && (sendSampler.isOn() || !files::isPast());
}

bool watchesNans(const trace::DataControl& control) {
    return (control.holdsFailure.load(std::memory_order_relaxed) & trace::kHoldAtNan) != 0;
}

void startRacePass(const trace::TrustControl& trust, long seeker) {
    if (trust.racePass == trace::RacePass::None) {
        return;
    }
    trace::WatchHeader* file =
        mapWatchFile(reopenDescriptor(seeker, trust.watchDescriptor, O_RDWR | O_CLOEXEC));
    if (file != nullptr && trust.racePass == trace::RacePass::ListChanges) {
        changeList.open(file);
    } else if (file == nullptr || !watchAccesses(file)) {
        kernel(SYS_exit_group, 0);
    }
}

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
    rank.dataControl = m_control;
    dataLog.owner = &thread;
    if (m_control->claimed.exchange(1) != 0 && m_control->alone == 0) {
        m_control->limit.store(DataLimit::Exec);
        return;
    }
    if (m_control->alone != 0) {
        startReplay(m_control->replay);
        startWatching();
        Verification::startAlone(m_control->replay.verify.order);
        sendJudge.start();
    } else {
        dataLog.logger.open(*m_control, dataLog.state);
        contributionLog.open(*m_control);
        rank.logMode = LogMode::Log;
        m_control->residency.systemCallEnd = static_cast<std::uint64_t>(toWord(+stoplineSystemCallReturn));
        programTimers.noteAlarm(); // it survives an exec
    }
    InputCall::enable();
    if (otherBuild.isOn() && !InputCall::logHas(LogRevision::AnySite)) {
        dataLog.replayer.end(PastEnd::Failed,
                             "has the data log of an older Stopline (open the recording without --rank)");
    }
    if (InputCall::isCurrentLog()) {
        threadLog.open(*m_control);
    }
    rank.handlers.start();
    if (m_control->interval != 0) {
        rank.signals.reserve(trace::kCheckpointSignal, onSignal, true);
    }
    if (m_control->holdsFailure.load() != 0) {
        prepareFinalState(*m_control, enterFinalState);
        CrashWatch::setKeeper({.beforeEnd = holdAtSignal,
                               .onNewAction = noteProgramsAction,
                               .onFinalAction = saveSignalAction});
        if (rankChecker == nullptr) {
            startEndStacks();
        }
    }
    if (m_control->interval != 0) {
        setInCall(true);
        callTurn.takeBetweenCalls();
        checkpoint(CheckpointKind::AtEvent);
        leaveCall();
    }
}

[[gnu::always_inline]] inline void ReplayLayer::setInCall(bool inCall) {
    // The checkpoint signal can come between any two instructions, and thread.inCall keeps it from switching
    // modes.
    std::atomic_signal_fence(std::memory_order_seq_cst);
    thread.inCall = true;
    std::atomic_signal_fence(std::memory_order_seq_cst);
    if (rank.replays() ||
        &thread == dataLog.owner) { // a stop of the main thread is not in another one's call
        (rank.replays() ? m_replay->inCall : m_control->inCall)
            .store(inCall ? 1 : 0, std::memory_order_relaxed);
    }
    if (!inCall && thread.hasTurn) {
        callTurn.give();
    }
    std::atomic_signal_fence(std::memory_order_seq_cst);
    thread.inCall = inCall;
}

/// Its local calls go to MPI, whose state a checkpoint has.
void ReplayLayer::calledByUnknownThread(Events events) {
    if (events != Events::None && rank.replays()) {
        dataLog.replayer.end(PastEnd::Failed, "calls MPI from a thread that its data log does not know");
    } else if (events != Events::None) {
        dataLog.logger.end(DataLimit::Threads);
    }
}

bool ReplayLayer::concernsAbort() {
    if (&thread == dataLog.owner) {
        return concerns(Events::Call);
    }
    if (rank.replays()) { // the main thread may have made further calls before the live worker came here
        for (const timespec pause{0, 1'000'000}; m_replay->calls.load() < m_replay->end.calls;) {
            kernel(SYS_nanosleep, &pause, 0);
        }
        if (!isProbe()) {
            rank.header->eventCount.store(dataLog.state.event + 1);
            holdIfWanted(dataLog.state.event + 1);
        }
        dataLog.replayer.end(PastEnd::Present, "calls MPI_Abort");
    }
    return false;
}

void ReplayLayer::checkAssignments(bool runs) {
    const auto* next = m_assignments.next(m_control->assignments);
    if (next == nullptr || dataLog.state.position.calls < next->calls) [[likely]] {
        return;
    }
    const bool passed = dataLog.state.position.calls > next->calls;
    if (passed && !isProbe()) {
        m_replay->calls.store(next->calls); // as if it had failed in that call
        dataLog.replayer.end(PastEnd::Gap, "has no checkpoint after your assignment");
    }
    m_replay->nearAssignment.store(1);
    if (runs && (passed || !next->inCall)) {
        dataLog.replayer.noteDifference("%s", trace::kLacksAssignment);
    }
}

void ReplayLayer::leaveReplayedCall(std::uint64_t completed) {
    if (isProbe()) [[unlikely]] {
        workerRest.noteCall(completed);
        if (m_replay->probe.afterCalls == completed) {
            trapProbe(m_replay->probe, trace::ProbeTrap::AfterCall);
        }
    }
    checkAssignments(true);
    dataLog.replayer.checkOrder();
    m_replay->verify.untouched.store(0, std::memory_order_relaxed);
    stackResidue.noteReturn();
    unsetFill.afterCall();
}

[[gnu::always_inline]] inline void ReplayLayer::leaveCall() {
    if (isLive() && m_assignments.publish(m_control->assignments, {dataLog.state.position.calls - 1, true}))
        [[unlikely]] {
        checkpoint(dataLog.state.event != threadCall.eventAtEntry && !dataLog.state.pollOpen
                       ? CheckpointKind::AtEvent
                       : CheckpointKind::AfterLocalCall);
    }
    if (rank.replays()) {
        dataLog.replayer.awaitLog();
    }
    // Once this thread has given the turn away, another one can complete the next call.
    const std::uint64_t completed = dataLog.state.position.calls;
    setInCall(false);
    if (rank.replays()) {
        leaveReplayedCall(completed);
    }
    if (memoryWatcher != nullptr) [[unlikely]] {
        watchedCallEnds(threadCall.call.words, dataLog.state.event);
    }
}

[[gnu::always_inline]] inline CallTurn::Outcome ReplayLayer::takeTurn(const LoggedCall* call) {
    thread.inCall = true;
    std::atomic_signal_fence(std::memory_order_seq_cst);
    const auto outcome =
        threadLog.isActive() ? callTurn.take(call, threadCall.callbacks != 0) : CallTurn::Outcome::Taken;
    thread.inCall = outcome != CallTurn::Outcome::Refused;
    return outcome;
}

[[gnu::always_inline]] inline CallTurn::Outcome ReplayLayer::enterCall(const LoggedCall* call) {
    if (memoryWatcher != nullptr) [[unlikely]] {
        watchedCallBegins();
    }
    CallTurn::Outcome outcome = takeTurn(call);
    if (outcome == CallTurn::Outcome::Taken && isProbe() &&
        m_replay->probe.beforeCall == dataLog.state.position.calls + 1) [[unlikely]] {
        m_replay->probe.call =
            call != nullptr ? describeForProbe(*call, dataLog.state, m_mpiIsReady) : trace::CallFacts{};
        setInCall(false);
        trapProbe(m_replay->probe, trace::ProbeTrap::BeforeCall);
        outcome = takeTurn(call);
    }
    if (outcome != CallTurn::Outcome::Taken) [[unlikely]] {
        if (memoryWatcher != nullptr) {
            watchedCallEnds(threadCall.call.words, dataLog.state.event);
        }
        return outcome;
    }
    setInCall(true);
    if (!rank.replays() && dataLog.state.position.totalBytes() >
                               m_control->logCeiling.load(std::memory_order_relaxed)) [[unlikely]] {
        awaitShadow();
    }
    if (!rank.replays() && m_control->recent.logIsUnused.load(std::memory_order_relaxed) != 0) [[unlikely]] {
        dataLog.logger.pauseIfUnused();
    }
    threadCall.eventAtEntry = dataLog.state.event;
    if (isLive() && m_assignments.publish(m_control->assignments, {dataLog.state.position.calls, false}))
        [[unlikely]] {
        checkpoint(CheckpointKind::BeforeCall);
    }
    if (rank.replays() && call != nullptr && call->events != Events::None && !dataLog.state.pollOpen) {
        m_output.unbuffer();
        m_output.compare(dataLog.replayer, dataLog.state.position.calls + 1);
    }
    if (isLive() && m_control->holdAtCall.load(std::memory_order_relaxed) == dataLog.state.position.calls + 1)
        [[unlikely]] {
        rank.header->threshold.store(dataLog.state.event);
        holdIfWanted(dataLog.state.event);
    }
    return outcome;
}

[[gnu::always_inline]] inline bool ReplayLayer::isScheduled(TimeNs time) {
    return m_schedule.isDue(*m_control, dataLog.state.event, dataLog.state.position.totalBytes(), time);
}

[[gnu::always_inline]] inline bool ReplayLayer::checkpointIsDue() {
    if (rank.replays()) {
        return checkpointIsDueInReplay();
    }
    const TimeNs time = thread.entryTime = executionTime(clockNow());
    m_control->lastCallTime.store(time, std::memory_order_relaxed);
    return dataLog.state.event > 0 && m_control->forkHazard.load() == trace::ForkHazard::None &&
           m_schedule.avoidTasks(isScheduled(time), runtimeRegions.spoilCheckpoint());
}

bool ReplayLayer::beginAside() {
    const LoggedCall& call = threadCall.call;
    threadCall.statuses = call.get<MPI_Status*>(call.has(Role::Statuses) ? Role::Statuses : Role::Status);
    threadCall.isAside =
        !(rank.replays() && threadLog.servesThread() && replayQuery(call, threadCall.result));
    thread.inCall = threadCall.isAside;
    return !threadCall.isAside;
}

template <const CallSpec* kSpec>
bool ReplayLayer::beginCall() {
    const LibraryWork work(trace::LibraryPart::DataLog, LibraryWork::Reads::Anything);
    const KeepErrno keep;
    CallView call(threadCall.call, kSpec);
    const CallSpec& spec = *call.spec;
    threadCall.takesTurns = threadCall.takesTurns || &thread == dataLog.owner || !isPlainQuery(spec);
    const auto outcome = threadCall.takesTurns ? enterCall(&threadCall.call) : CallTurn::Outcome::Refused;
    if (outcome == CallTurn::Outcome::Refused) [[unlikely]] {
        return beginAside();
    }
    if (outcome == CallTurn::Outcome::Extra) [[unlikely]] {
        threadCall.result = dataLog.replayer.answerExtra(threadCall.call);
        setInCall(false);
        return true;
    }
    if (spec.limit != DataLimit::None) [[unlikely]] {
        endDataLog(spec.limit);
    }
    if (call.events != Events::None && !sharedMappings.empty()) [[unlikely]] {
        sharedMappings.beforeCall();
    }
    if (call.has(Role::Displacements)) [[unlikely]] {
        dataLog.addresses.exchange(threadCall.call);
    } else if (spec.action == Action::GetAddress) [[unlikely]] {
        dataLog.addresses.noteAddress(threadCall.call.words[0]);
    }
    if (call.events != Events::None && m_control->interval != 0 && checkpointIsDue()) [[unlikely]] {
        m_gapCheckpoints = 0;
        checkpoint(CheckpointKind::BeforeCall);
    }
    if (HistoryPause::isWanted(m_control->history) && call.events != Events::None && m_mpiIsReady)
        [[unlikely]] {
        cutHistory(CheckpointKind::BeforeCall);
    }
    if (jointReplay.isOn() && call.events != Events::None) [[unlikely]] {
        if (trace::CheckpointSlot* slot = jointReplay.dueCheckpoint();
            slot != nullptr && !runtimeRegions.spoilCheckpoint()) {
            checkpoint(CheckpointKind::BeforeCall, slot);
        }
    }
    if (spec.action == Action::Finalize) [[unlikely]] {
        checkpointEnd(trace::kAtFinalize);
    }
    m_verification.beforeCall(*m_control, call);
    if (call.has(Role::SendCount)) {
        stackResidue.exchange(call);
    }
    if (spec.action == Action::CreateKey) [[unlikely]] {
        dataLog.callbacks.add(threadCall.call, !InputCall::logHas(LogRevision::Arrivals));
    } else if (spec.action == Action::CreateOperator) [[unlikely]] {
        dataLog.replayer.noteOperator(threadCall.call.words[0]);
    }
    if (rank.replays()) {
        replayCall();
        return true;
    }
    if (spec.action == Action::Init) [[unlikely]] {
        rank.programThreads.beforeMpiInit();
    }
    if (watchesNans(*m_control)) [[unlikely]] {
        lookForNanBefore(threadCall.call);
    }
    contributionLog.note(call);
    CallTurn::Suspension* suspension = thread.hasTurn ? callTurn.prepareSuspension(threadCall.call) : nullptr;
    if (suspension != nullptr && !suspension->keepsTurn && suspension->entry.save(threadCall.frame))
        [[unlikely]] {
        threadCall.call.begun = threadCall.call.resumed = true;
        enterCall(&threadCall.call);
        replayCall();
        return true;
    }
    dataLog.logger.before<kSpec>(threadCall.call, suspension != nullptr ? &suspension->statuses : nullptr);
    threadCall.statuses = dataLog.logger.statuses();
    if (call.events == Events::None) { // it has no Frame
        callTurn.suspend();
    }
    return false;
}

void ReplayLayer::replayCall() {
    if (threadCall.call.spec->action == Action::Init) [[unlikely]] {
        exchangeInitEffects();
    }
    while (true) {
        const std::optional<Callback> callback = dataLog.replayer.nextCallback(threadCall.call);
        dataLog.replayer.adoptSite(threadCall.call);
        if (jointReplay.isOn() && !callback) [[unlikely]] {
            jointReplay.beginCall(threadCall.call);
        }
        if (callback) {
            void* copy = nullptr;
            int flag = 0;
            const std::uint32_t traced = threadCall.call.events != Events::None ? 1 : 0;
            thread.depth += traced;
            runCallback(*callback, static_cast<void*>(&copy),
                        callback->copyBase != Callback::kDeletes ? &flag : nullptr);
            thread.depth -= traced;
        } else if (dataLog.state.isShared() && dataLog.replayer.passSuspension(threadCall.call)) {
            threadCall.call.begun = true;
            leaveCall();
            enterCall(&threadCall.call);
        } else {
            break;
        }
    }
    m_verification.beforeReturn(threadCall.call, dataLog.state.position.calls);
    threadCall.result = dataLog.replayer.perform(threadCall.call);
    if (threadCall.call.events != Events::None && !sharedMappings.empty()) [[unlikely]] {
        sharedMappings.afterCall();
    }
    leaveCall();
}

template <const CallSpec* kSpec>
void ReplayLayer::end(Word result) {
    CallView call(threadCall.call, kSpec);
    const LibraryWork work(trace::LibraryPart::DataLog, result == MPI_SUCCESS ? LibraryWork::Reads::Accepted
                                                                              : LibraryWork::Reads::Anything);
    const int savedErrno = errno;
    const bool hadTurn = thread.hasTurn || thread.suspended;
    thread.entryTime = 0;
    callTurn.resume();
    if (std::exchange(threadCall.isAside, false) || (hadTurn && !thread.hasTurn)) [[unlikely]] {
        if (!threadCall.takesTurns && threadLog.servesThread()) {
            logQuery(threadCall.call, result);
        }
        thread.inCall = false;
        return;
    }
    if (thread.hasTurn && rank.recorder.lastEvent() != dataLog.state.event) {
        threadLog.flush(); // a stored log, which lacks the rings, then has the steps before each event
    }
    m_verification.beforeReturn(call, dataLog.state.position.calls);
    if (call.spec->action == Action::Init) [[unlikely]] {
        exchangeInitEffects();
    }
    const bool replayable = dataLog.logger.after<kSpec>(threadCall.call, result);
    const bool sentNan = watchesNans(*m_control) && result == MPI_SUCCESS &&
                         lookForNanAfter(threadCall.call, threadCall.eventAtEntry);
    if (call.events != Events::None && !sharedMappings.empty()) [[unlikely]] {
        sharedMappings.afterCall();
    }
    if (dataLog.logger.ended()) [[unlikely]] {
        rank.logMode = LogMode::Off;
        dataLog.logger.windows().close();
    } else if (call.spec->action == Action::Init) [[unlikely]] {
        rank.programThreads.afterMpiInit(*m_control, [](int tid) { return threadSlots.hasThread(tid); });
        m_mpiIsReady = true;
        rank.forkSafety.afterMpiInit();
        if (HistoryPause::isWanted(m_control->history)) {
            cutHistory(CheckpointKind::AtEvent);
        } else {
            checkpoint(CheckpointKind::AtEvent);
        }
    } else if (!replayable && !dataLog.logger.isPaused() && m_gapCheckpoints++ < kMostGapCheckpoints)
        [[unlikely]] {
        checkpoint(call.spec->events == Events::None ? CheckpointKind::AfterLocalCall
                                                     : CheckpointKind::AtEvent);
    }
    leaveCall();
    if (sentNan) [[unlikely]] {
        holdAtNan();
    }
    errno = savedErrno;
}

#define STOPLINE_INSTANTIATE(spec)                                                                           \
    template bool ReplayLayer::beginCall<spec>();                                                            \
    template void ReplayLayer::end<spec>(Word);
STOPLINE_STAGE_VERSIONS(STOPLINE_INSTANTIATE)
#undef STOPLINE_INSTANTIATE

void ReplayLayer::wrapCallbacks(void*& copy, void*& remove, void*& state) {
    static constexpr auto kCopy = [](MPI_Comm object, int key, void* number, void* value, void* result,
                                     int* flag) {
        const Callback callback{std::uint32_t(toWord(number)), key, encodeHandle(toWord(object)),
                                toWord(value)};
        return replayLayer.callBack(callback, result, flag);
    };
    const auto onDelete = [](MPI_Comm object, int key, void* value, void* number) {
        return kCopy(object, key, number, value, nullptr, nullptr);
    };
    dataLog.callbacks.wrap(copy, remove, state, kCopy, onDelete);
}

void ReplayLayer::wrapFortranCallbacks(void*& copy, void*& remove) {
    static constexpr auto kCopy = [](const MPI_Fint* object, const MPI_Fint* key, void* state,
                                     const void* value, void* result, int* flag, MPI_Fint* error) {
        const Callback callback = dataLog.callbacks.describe(*object, *key, value, state);
        Word copied = 0;
        *error = dataLog.callbacks.knows(callback) ? replayLayer.callBack(callback, &copied, flag)
                                                   : MPI_ERR_KEYVAL;
        if (flag != nullptr && *error == MPI_SUCCESS && *flag != 0) {
            std::memcpy(result, &copied, dataLog.callbacks.valueBytes(callback));
        }
    };
    const auto onDelete = [](const MPI_Fint* object, const MPI_Fint* key, const void* value, void* state,
                             MPI_Fint* error) { kCopy(object, key, state, value, nullptr, nullptr, error); };
    AttributeCallbacks::wrap(copy, remove, kCopy, onDelete);
}

int ReplayLayer::callBack(Callback callback, void* copy, int* flag) {
    const bool isLogged = rank.logMode == LogMode::Log && rank.owner && thread.inCall && !threadCall.isAside;
    if (isLogged) {
        callTurn.resume();
    }
    auto* const interrupted = isLogged && !dataLog.logger.ended() ? callTurn.enterCallback() : nullptr;
    if (interrupted == nullptr) {
        callTurn.suspend();
        return dataLog.callbacks.invoke(callback, copy, flag);
    }
    const bool suspends = std::exchange(thread.suspends, false);
    dataLog.logger.beginCallback(threadCall.call, callback, flag != nullptr, *interrupted);
    const int result = runCallback(callback, copy, flag);
    callTurn.leaveCallback();
    if (thread.inCall) { // otherwise the log has ended
        dataLog.logger.takeUp(*interrupted);
    }
    thread.suspends = suspends;
    callTurn.suspend();
    return result;
}

/// The parts of the interrupted call before and after the callback count as two calls.
int ReplayLayer::runCallback(const Callback& callback, void* copy, int* flag) {
    const LoggedCall interrupted = threadCall.call;
    ++threadCall.callbacks;
    leaveCall();
    const int result = dataLog.callbacks.invoke(callback, copy, flag);
    if (flag != nullptr && *flag != 0) {
        dataLog.state.remember(callback.copyBase, toWord(*static_cast<void**>(copy)));
    }
    threadCall.call = interrupted;
    threadCall.call.begun = true;
    enterCall(&threadCall.call);
    --threadCall.callbacks;
    return result;
}

ValueRoute ReplayLayer::beginValue(std::uint32_t kind, std::span<std::byte> buffer, std::int64_t current) {
    if (enterCall(nullptr) == CallTurn::Outcome::Refused) {
        return ValueRoute::Thread;
    }
    if (!rank.replays()) {
        return ValueRoute::Call;
    }
    threadCall.result = dataLog.replayer.value(kind, buffer, current);
    leaveCall();
    return ValueRoute::Replayed;
}

void ReplayLayer::endValue(std::uint32_t kind, std::int64_t value, std::span<const std::byte> bytes) {
    if (!dataLog.logger.ended()) {
        dataLog.logger.value(kind, value, bytes);
    }
    leaveCall();
}

TimeNs ReplayLayer::now() const {
    return rank.replays() ? m_replayOrigin + kernelTime(CLOCK_THREAD_CPUTIME_ID) : executionTime(clockNow());
}

/// The log would otherwise be discarded before the shadow has replayed it.
void ReplayLayer::awaitShadow() const {
    kernel(SYS_kill, m_control->agent, SIGCHLD);
    for (const timespec pause{0, 500'000};
         dataLog.state.position.totalBytes() > m_control->logCeiling.load();) {
        kernel(SYS_nanosleep, &pause, 0);
    }
}

bool ReplayLayer::checkpointIsDueInReplay() {
    if (dataLog.replayer.trust().racePass != trace::RacePass::None) {
        return false;
    }
    if (endsInCheckpoint()) {
        return dataLog.state.event + trace::kMostEventsOfCall >= m_replay->lastEvent;
    }
    if (m_replay->laysCheckpoints == trace::ShadowKind::Approaches && m_replay->lastEvent == 0) {
        const std::uint64_t hold =
            m_replay->holdAtCall != 0 ? m_replay->holdEvent : rank.header->threshold.load();
        return m_replay->interactive.load() == 0 && m_schedule.isNear(hold, dataLog.state.event) &&
               m_schedule.hasRunLong(now());
    }
    if (m_replay->laysCheckpoints == trace::ShadowKind::Approaches) {
        return m_schedule.isDueBefore(m_replay->lastEvent, dataLog.state.event, now());
    }
    if (leadsOtherBuild()) {
        return isScheduled(now());
    }
    return (m_control->alone != 0 || m_replay->follows != 0) && !isProbe() && isScheduled(now());
}

void ReplayLayer::cutHistory(CheckpointKind kind) {
    if (rank.replays() || !callTurn.allowsCheckpoint() || runtimeRegions.spoilCheckpoint()) {
        return; // a later call takes it
    }
    HistoryPause pause(*m_control, dataLog.state.position);
    if (pause.mayFork()) {
        checkpoint(kind, &m_control->historySlot, &pause);
    }
    if (!rank.replays()) {
        pause.finish();
    }
}

void ReplayLayer::checkpointEnd(trace::EndCheckpoint which) {
    if (rank.logMode == LogMode::Log && Verification::hasRoom(*m_control)) {
        const DataLimit refusal = m_control->refusal.load();
        checkpoint(CheckpointKind::BeforeCall, &m_control->ends[which]);
        if (!rank.replays()) {
            m_control->refusal.store(refusal);
        }
    }
}

void ReplayLayer::checkpoint(CheckpointKind kind, trace::CheckpointSlot* end, HistoryPause* pause) {
    thread.entryTime = 0; // the time of the fork is no part of the call
    if (!ProgramSignals::hasHandler(trace::kCheckpointSignal, onSignal)) {
        m_control->interval = 0; // also when the program has taken the signal over
    }
    if (m_control->interval == 0 ||
        (!rank.replays() && (dataLog.logger.ended() || !callTurn.allowsCheckpoint()))) {
        return;
    }
    if (isLive() && rank.gpu.forbidsFork()) {
        // A shadow could not stand in either, because it would need the device.
        m_control->refusal = DataLimit::Gpu;
        endDataLog(DataLimit::Gpu);
        m_control->interval = 0;
        return;
    }
    const LibraryWork work(trace::LibraryPart::DataLog, LibraryWork::Reads::Accepted);
    m_output.compare(dataLog.replayer, dataLog.state.position.calls + 1);
    m_output.beforeCheckpoint(*m_control);
    trace::CheckpointInfo info;
    info.kind = kind;
    if (!rank.replays()) {
        info.replayed = 0;
    } else if (m_replay->follows != 0 || leadsOtherBuild()) {
        info.replayed = trace::kStandsInForLive;
    } else if (m_replay->laysCheckpoints == trace::ShadowKind::FillsGap) {
        info.replayed = trace::kFillsGap;
    } else {
        info.replayed = 1;
    }
    info.inexact = dataLog.replayer.differs() ? 1 : 0;
    info.event = dataLog.state.event;
    if (kind != CheckpointKind::AtStop) {
        info.stop = 0;
    } else if (isProbe()) {
        info.stop = m_replay->probe.stop;
    } else {
        info.stop = m_control->stop.load();
    }
    const std::uint32_t assigned = m_assignments.count();
    const bool afterCall = kind == CheckpointKind::AtEvent || kind == CheckpointKind::AfterLocalCall;
    const std::uint64_t segment = dataLog.state.position.calls - (afterCall ? 1 : 0);
    if (isLive() &&
        m_assignments.publish(m_control->assignments, {segment, kind != CheckpointKind::AtStop})) {
        info.afterAssignment = kind != CheckpointKind::AtStop || m_assignments.count() != assigned ? 1 : 0;
        if (kind != CheckpointKind::AtStop) {
            info.stop = trace::assignmentStop(segment + 1);
            m_assignments.checkpointTaken();
        }
    }
    if (!rank.replays() && rank.forkSafety.hazard() != trace::ForkHazard::None &&
        !(pause != nullptr && HistoryPause::canForkDespite(rank.forkSafety.hazard()))) {
        if (m_control->forkHazard.load() == trace::ForkHazard::None) {
            m_control->logCeiling =
                dataLog.state.position.totalBytes() + m_control->logStep; // until the shadow runs
            m_control->forkHazard = rank.forkSafety.hazard();
        }
        return;
    }
    const bool resumesLog = !rank.replays() && kind != CheckpointKind::AtStop && dataLog.logger.isPaused();
    if (resumesLog) {
        dataLog.logger.resume();
    }
    info.assignments = m_assignments.count();
    info.position = dataLog.state.position;
    info.time = now();
    runtimeRegions.classify(info);
    const TimeNs begin = kernelTime(CLOCK_THREAD_CPUTIME_ID);
    trace::CheckpointSlot* own =
        isProbe() && m_replay->probe.privateCheckpoint != 0 ? &m_replay->ownSlot : end;
    if (const ForkBlocks past = m_checkpointer.take(
            *m_control, info, isProbe() || end != nullptr || endsInCheckpoint(), own, pause);
        past.header != nullptr) {
        becomePast(*past.header, *past.replay, info);
        return;
    }
    runtimeRegions.checkpointTaken();
    if (endsInCheckpoint()) {
        dataLog.replayer.end(PastEnd::Present, "has taken its checkpoint");
    }
    if (!rank.replays() && m_control->refusal.load() == DataLimit::None) {
        dataLog.logger.noteCheckpoint();
        sharedMappings.noteCheckpoint();
    } else if (resumesLog) {
        dataLog.logger.pauseIfUnused();
    }
    if (kind != CheckpointKind::AtStop) {
        m_schedule.taken(info, now(), kernelTime(CLOCK_THREAD_CPUTIME_ID) - begin);
        m_checkpointer.complete(*m_control, m_schedule);
    }
}

void ReplayLayer::startReplay(trace::ReplayControl& control) {
    rank.logMode = LogMode::Replay;
    m_replay = &control;
    libraryHeap.startReplay();
    rank.phase =
        dataLog.state.event == 0 ? Phase::Outside : Phase::Ending; // nothing may ask MPI for progress
    sent.setOn(false);
    valueLog.hashesSent = false;
    valueLog.following.on = false;
    rank.header->stagedFirst.store(0); // events are counted, but not staged
    threadLog.startReplay(dataLog.state.position.bytes[trace::kCallStream]);
    dataLog.replayer.open(*m_control, control, dataLog.state);
    threadOrder.callsHaveReached(dataLog.state.position.calls);
}

void ReplayLayer::becomePast(trace::MappingHeader& header, trace::ReplayControl& replay,
                             const trace::CheckpointInfo& info) {
    rank.header = &header;
    header.eventCount.store(dataLog.state.event);
    header.pollOpen.store(dataLog.state.pollOpen ? 1 : 0);
    startReplay(replay);
    sendSampler = {};
    jointReplay.start(*m_control, &replay != &m_control->replay
                                      ? reinterpret_cast<const trace::PastControl&>(header).joint
                                      : trace::JointControl{});
    if (replay.follows != 0) {
        leaveRanksProcessors(m_control->agent);
    }
    enterPythonPast(isProbe());
    setInCall(true);
    dataLog.replayer.awaitLog();
    m_replayOrigin = info.time;
    m_schedule.taken(info, info.time, 0);
    // To show a stop exactly, the other threads must stay where they were until the user goes on.
    const bool staysHere = header.threshold.load() <= dataLog.state.event;
    const bool showsStop = (staysHere || isLive()) && info.kind == CheckpointKind::AtStop;
    if (showsStop && replay.holdAtCall != 0) { // the stop is beside that call, so this thread holds in there
        header.threshold.store(kNoThreshold.value());
    }
    m_verification.enterPast(replay.verify, info, info.kind == CheckpointKind::AtStop && !showsStop);
    if (const char* problem = m_checkpointer.resume(showsStop ? &replay.interactive : nullptr)) {
        dataLog.replayer.end(PastEnd::Failed, "%s", problem);
    }
    m_output.start(*m_control, replay);
    if (otherBuild.isOn()) {
        OtherBuild::captureErrors();
    }
    checkAssignments(info.kind == CheckpointKind::AtStop && !showsStop);
    if (isProbe()) {
        replay.probe.memoryCheck = memoryCheck.controlAddress();
        workerRest.noteCall(dataLog.state.position.calls);
        startProbe(replay);
        memoryCheck.startIfWanted(replay.probe);
        if (replay.sendsDescriptor != 0 && !sendSampler.open(m_control->agent, replay.sendsDescriptor)) {
            dataLog.replayer.end(PastEnd::Failed, "has no memory for comparing its messages");
        }
    }
    startRacePass(dataLog.replayer.trust(), replay.verify.order.verifier);
    if (isLive()) { // restored from an image
        setState(trace::RankState::Running);
        waitAtGate(trace::Gate::Constructor);
    }
    holdIfWanted(dataLog.state.event);
}

trace::FinalStateResult ReplayLayer::enterFinalState(const trace::FinalStateRequest& request) {
    const KeepErrno keep;
    if (request.step == trace::FinalStateRequest::Step::Rename) {
        renameRestoredThreads(request);
        return trace::FinalStateResult::Runs;
    }
    const trace::FinalStateResult result = confineFinalState(request);
    if (result == trace::FinalStateResult::Runs) {
        ReplayLayer& self = replayLayer;
        self.startReplay(self.m_control->replay);
        enterPythonPast(false);
        self.m_output.start(*self.m_control, self.m_control->replay);
    }
    return result;
}

void ReplayLayer::onSignal(int /*number*/, siginfo_t* info, void* context) {
    ProgramThreads::noteInterruption();
    if (!CheckpointSignal::isForLibrary(*info)) {
        checkpointSignal.deliver(info, context);
        return;
    }
    const LibraryScope scope;
    const int savedErrno = errno;
    ReplayLayer& self = replayLayer;
    const bool joins = &thread != dataLog.owner || rank.programThreads.isCapturing();
    const bool makesImages =
        rank.replays() && (jointReplay.isOn() || self.m_replay->follows != 0 || leadsOtherBuild());
    if (joins && makesImages && LogReading::defersSignal()) {
        // The thread sends itself the signal again.
    } else if ((thread.inStep && !rank.replays() && (joins || !thread.inCall)) || (joins && thread.hasTurn)) {
        thread.signalPending = true;
    } else if (joins) {
        rank.programThreads.park();
        if (thread.suspended && rank.replays()) {
            rank.signals.unblockReserved(maskAfterHandler(context));
            kernel(SYS_rt_sigprocmask, SIG_SETMASK, &maskAfterHandler(context), 0, sizeof(SignalMask));
            callTurn.leaveMpi();
        }
    } else if (self.concerns(Events::None) && (!thread.inInput || rank.replays())) {
        const std::uint64_t shown = self.isLive() ? 0 : self.m_replay->shownThread;
        thread.inCall = true;
        if (callTurn.takeBetweenCalls()) {
            self.setInCall(true);
            self.checkpoint(CheckpointKind::AtStop);
            self.setInCall(false);
        }
        thread.inCall = false;
        void* const worker = fromWord<void*>(toWord(shown));
        if (shown != 0 && self.m_replay->holdAtCall != 0) {
            rank.programThreads.yieldAfterHold(worker);
        } else {
            rank.programThreads.yieldTo(worker);
        }
    } else { // in a probe, it is about to wait for the thread that the seeker has stopped
        thread.signalPending = thread.signalPending || self.isProbe();
    }
    if (!joins && !thread.signalPending && !rank.replays()) {
        rank.programThreads.finishStop();
    }
    rank.signals.unblockReserved(maskAfterHandler(context));
    errno = savedErrno;
}

void ReplayLayer::beforeExit() {
    if (const StepScope scope; !rank.replays() && rank.owner && threadLog.isActive()) {
        threadLog.flush();
    }
    // MPI's own exit handlers must not run in a past process: they would wait for threads that it lacks.
    if (rank.replays() && (m_control->descendsFromLive() || otherBuild.isOn()) &&
        dataLog.replayer.atEndOfLog()) {
        memoryCheck.flushFiles();
        dataLog.replayer.end(PastEnd::Present, "exits");
    }
    if (rank.logMode == LogMode::Log && rank.owner && &thread == dataLog.owner && !thread.inCall &&
        kernel(SYS_getpid) == rank.pid) {
        const LibraryScope scope;
        setInCall(true);
        if (callTurn.takeBetweenCalls()) {
            checkpointEnd(trace::kAtExit);
        }
        setInCall(false);
    }
}

} // namespace stopline::preload
