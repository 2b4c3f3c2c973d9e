#include "tracelib/preload/entry/stages/fatal_end.h"

#include "tracelib/format/control/recorder_holds.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/features/checks/checks.h"
#include "tracelib/preload/features/checks/end_stacks.h"
#include "tracelib/preload/features/trace/frame.h"
#include "tracelib/preload/logs/values/values.h"

#include <unistd.h>

namespace stopline::preload {

using trace::ErrorClass;
using trace::ValueKind;

namespace {

template <typename Low, typename High>
void notePair(ValueKind kind, Low low, High high) {
    noteValue(kind, static_cast<std::int64_t>(
                        bothOf(static_cast<std::int32_t>(low), static_cast<std::int32_t>(high))));
}

/// Returns the error class; for MPI_ERR_IN_STATUS, that of the request that failed.
ErrorClass noteFailedCall(ErrorClass error) {
    const PendingResult* pending = PendingResult::current;
    notePair(ValueKind::FatalCall, thread.ordinal,
             pending != nullptr ? static_cast<int>(pending->function()) : -1);
    if (pending == nullptr || (!hasReceived(error) && error != ErrorClass::InStatus)) {
        return error; // MPI has not filled in any status
    }
    const RankLock lock;
    DetailsView d;
    pending->describe(d, MPI_ERR_TRUNCATE);
    notePair(ValueKind::FatalStatus, d.status.source, d.status.tag);
    for (const Completion& completion : std::span(d.completions, d.completionCount)) {
        notePair(ValueKind::FatalRequest, completion.request.back, completion.index);
        notePair(ValueKind::FatalStatus, completion.status.source, completion.status.tag);
        if (error == ErrorClass::InStatus && completion.error != ErrorClass::Success) {
            error = completion.error;
        }
    }
    return error;
}

/// Writes ValueKind::Fatal and the items before it.
void noteFatalEnd(trace::StopReason reason, std::int32_t code) {
    static constinit std::atomic<bool> noted{false};
    if (!valueLog.noting || valueLog.busy || noted.exchange(true)) {
        return;
    }
    valueLog.busy = true;
    if (reason == trace::StopReason::MpiError && thread.depth != 0) {
        code = static_cast<std::int32_t>(noteFailedCall(static_cast<ErrorClass>(code)));
    }
    notePair(ValueKind::Fatal, code, reason);
    valueLog.busy = false;
}

/// Shows the rank as stopping until its flight recorder has cleared this bit of DataControl::holdsFailure.
/// Further threads only wait.
void awaitRecorder(std::uint32_t hold, trace::StopReason reason, std::int32_t code) {
    trace::DataControl* control = rank.dataControl;
    if (control == nullptr || rank.replays() || (control->holdsFailure.load() & hold) == 0) {
        return;
    }
    const KeepErrno keep;
    std::int32_t nobody = 0;
    const bool isFirst = control->end.heldThread.compare_exchange_strong(
        nobody, static_cast<std::int32_t>(kernel(SYS_gettid)));
    if (isFirst) {
        rank.header->stopCode.store(code);
        rank.header->stopReason.store(static_cast<std::uint32_t>(reason));
        setState(trace::RankState::Stopping);
    }
    for (std::uint32_t holds = 0; ((holds = control->holdsFailure.load()) & hold) != 0;) {
        futexWait(control->holdsFailure, holds, 1'000'000'000);
    }
    if (isFirst) {
        setState(trace::RankState::Running);
        rank.header->stopReason.store(static_cast<std::uint32_t>(trace::StopReason::None));
        rank.header->stopCode.store(0);
        control->end.heldThread = 0;
    }
}

} // namespace

void holdAtNan() {
    awaitRecorder(trace::kHoldAtNan, trace::StopReason::None, trace::kNanStopCode);
}

void holdAtSignal(int signal) {
    // Before MPI_Init the launcher must see the end at once, or the other ranks would wait there.
    if (rank.owner && kernel(SYS_getpid) == rank.pid && rank.recorder.lastEvent() != 0) {
        awaitRecorder(trace::kHoldAtFailure, trace::StopReason::None, trace::kSignalStopCode + signal);
    }
}

void holdAtException() {
    if (rank.phase == Phase::Live) {
        awaitRecorder(trace::kHoldAtFailure, trace::StopReason::Abort, trace::kExceptionStopCode);
    }
}

bool mustHoldAtExit() {
    return rank.owner && rank.phase == Phase::Live && kernel(SYS_getpid) == rank.pid &&
           rank.dataControl != nullptr &&
           (rank.dataControl->holdsFailure.load() & trace::kHoldAtFailure) != 0;
}

void holdAtExit() {
    if (mustHoldAtExit()) {
        const auto state = static_cast<trace::RankState>(rank.header->state.load());
        awaitRecorder(trace::kHoldAtFailure, trace::StopReason::ExitNoFinalize, 0);
        setState(state);
    }
}

void stopBeforeEnd(trace::StopReason reason, std::int32_t code) {
    if (thread.stoppedForEnd || rank.header == nullptr || !rank.owner || getpid() != rank.shownPid()) {
        return;
    }
    thread.stoppedForEnd = true;
    noteFatalEnd(reason, code);
    rankChecker != nullptr ? noteEndStack() : noteUncheckedEndStack();
    // MPI is about to have the launcher kill the job, and with it the checkpoints that the recorder wants.
    // An exit with code 0 is no failure if an exit handler calls MPI_Finalize, so holdAtExit() follows.
    if (reason != trace::StopReason::ExitNoFinalize || code != 0) {
        awaitRecorder(trace::kHoldAtFailure, reason, code);
    }
    stopForDebugger(reason, code);
}

} // namespace stopline::preload
