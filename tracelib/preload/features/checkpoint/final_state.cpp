#include "tracelib/preload/features/checkpoint/final_state.h"

#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/features/checkpoint/confinement.h"
#include "tracelib/preload/features/checkpoint/image_point.h"
#include "tracelib/preload/features/faults/signal_frame.h"
#include "tracelib/preload/features/files/past.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/rank/process/rank.h"
#include "tracelib/preload/rank/process/signals.h"

#include <algorithm>
#include <fcntl.h>
#include <span>
#include <sys/prctl.h>

namespace stopline::preload {

namespace {

std::span<const trace::RestoredThread> threadsOf(const trace::FinalStateRequest& request) {
    return {fromWord<const trace::RestoredThread*>(toWord(request.threads)), request.threadCount};
}

/// A checkpoint is taken only outside of these, because a replay cannot complete them.
bool isInsideLibrary(const trace::RestoredThread& restored) {
    const Word offset = toWord(&thread) - toWord(__builtin_thread_pointer());
    const auto& state = *fromWord<decltype(&thread)>(toWord(restored.pointer) + offset);
    return state.inCall || state.depth != 0 || state.inInput || state.inStep || state.inLibrary ||
           state.hasTurn || state.suspended;
}

bool hasWholeLog() {
    const trace::LogPosition& saved = rank.dataControl->replay.end;
    const trace::LogPosition& reached = dataLog.state.position;
    return rank.logMode == LogMode::Log && saved.calls == reached.calls &&
           saved.bytes[trace::kCallStream] >= reached.bytes[trace::kCallStream] &&
           saved.bytes[trace::kContentStream] >= reached.bytes[trace::kContentStream];
}

} // namespace

void prepareFinalState(trace::DataControl& control, FinalStateEntry entry) {
    saveKernelState();
    Word joinWord = 0;
    kernel(SYS_prctl, PR_GET_TID_ADDRESS, &joinWord);
    control.end.joinWordOffset = joinWord == 0 ? 0 : joinWord - toWord(__builtin_thread_pointer());
    control.end.signalFrameOffset = SignalFrameScope::offsetInThread();
    control.end.control = static_cast<std::uint64_t>(toWord(&control));
    control.end.entry = static_cast<std::uint64_t>(toWord(entry));
    noteProgramsAction(SIGTERM);
}

void noteProgramsAction(int number) {
    if (number == SIGTERM && rank.owner && !rank.replays() && kernel(SYS_getpid) == rank.pid) {
        SignalAction action{};
        kernelAction(number, nullptr, &action);
        rank.dataControl->end.handlesTermination = action.handler != reinterpret_cast<void*>(SIG_DFL) ? 1 : 0;
    }
}

trace::FinalStateResult confineFinalState(const trace::FinalStateRequest& request) {
    using enum trace::FinalStateResult;
    const bool hadLog = hasWholeLog();
    rank.logMode = LogMode::Off;
    restoreKernelState();
    forbidCoreDumps();
    const long file = reopenDescriptor(rank.dataControl->agent, request.mapping, O_RDWR);
    void* header = file < 0 ? nullptr : mapAside(file, trace::kBlockOffset, PROT_READ | PROT_WRITE);
    kernel(SYS_close, file);
    files::enterPast();
    if (header == nullptr || !confineProcess(request.savedNs)) {
        return Unconfined;
    }
    rank.header = static_cast<trace::MappingHeader*>(header);
    if (std::ranges::any_of(threadsOf(request), isInsideLibrary)) {
        return InsideLibrary;
    }
    return hadLog ? Runs : WithoutLog;
}

void renameRestoredThreads(const trace::FinalStateRequest& request) {
    for (const trace::RestoredThread& restored : threadsOf(request)) {
        rank.programThreads.rename(restored.savedId, restored.id);
    }
}

} // namespace stopline::preload
