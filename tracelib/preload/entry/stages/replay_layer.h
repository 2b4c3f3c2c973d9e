// The layer between the program and the traced wrappers. In the live rank it logs calls and takes
// checkpoints. In a past process, or a rank that runs alone, it performs the calls from the log.
#pragma once

#include "tracelib/preload/features/checkpoint/assignments.h"
#include "tracelib/preload/features/checkpoint/checkpointer.h"
#include "tracelib/preload/features/checkpoint/output_check.h"
#include "tracelib/preload/features/checkpoint/schedule.h"
#include "tracelib/preload/features/checkpoint/verification.h"
#include "tracelib/preload/features/threads/call_turn.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <csignal>

namespace stopline::preload {

/// The logged call that a thread is in.
struct ThreadCall {
    LoggedCall call;
    Word result;
    MPI_Status* statuses;
    const void* frame; ///< This is the frame address of the entry point.
    std::uint64_t eventAtEntry;
    unsigned callbacks; ///< This many callbacks are in progress.
    bool isAside;       ///< It stays out of the call stream.
    bool takesTurns;    ///< The thread has made a call that needs the turn.
};
extern __thread ThreadCall threadCall __attribute__((tls_model("initial-exec")));

/// Where a value of the main thread goes, or where it has come from.
enum class ValueRoute : std::uint8_t { None, Replayed, Call, Thread };

/// Joins the data log and the features around each MPI call. The process has one instance, `replayLayer`, in
/// static memory. Its state belongs to the thread that has the CallTurn.
class ReplayLayer {
  public:
    /// Starts as the agent asks. `openFile` opens a descriptor of the agent.
    void open(int (*openFile)(std::int32_t number, int flags));

    /// Returns true if the entry point must go through begin().
    [[nodiscard]] bool concerns(Events events) {
        if (rank.logMode == LogMode::Off || (thread.depth != 0 && !inCallback()) || !rank.owner) {
            return false;
        }
        if (&thread != dataLog.owner && (thread.slot == 0 || !threadLog.isActive())) [[unlikely]] {
            calledByUnknownThread(events);
            return false;
        }
        return !thread.inCall;
    }
    /// Does the same for MPI_Abort, which any thread may call without ending the log.
    [[nodiscard]] bool concernsAbort();
    /// Returns true in the program's code below a traced call.
    [[nodiscard]] bool inCallback() const {
        return threadCall.callbacks != 0 && !thread.inCall && thread.depth != 0;
    }
    /// Returns true if the call was replayed and has its result(). Otherwise the caller performs the call,
    /// and then calls end(). `kSpec` selects the version of both; see frequent_calls.h.
    template <const CallSpec* kSpec = kAnyFunction, typename... Arguments>
    [[gnu::always_inline]] bool begin(const CallSpec& spec, const void* site, Arguments... arguments) {
        static_assert(sizeof...(arguments) <= trace::kArgumentBases);
        threadCall.call.spec = &spec;
        threadCall.call.events = thread.depth == 0 ? spec.events : Events::None;
        threadCall.call.begun = threadCall.call.resumed = false;
        threadCall.frame = STOPLINE_FRAME_TOP();
        threadCall.call.site = toWord(site);
        [[maybe_unused]] Word* word = threadCall.call.words;
        ((*word++ = toWord(arguments)), ...);
        return beginCall<kSpec>();
    }
    [[nodiscard]] Word result() const { return threadCall.result; }
    [[nodiscard]] MPI_Status* statuses() const { return threadCall.statuses; }
    template <const CallSpec* kSpec = kAnyFunction>
    void end(Word result);
    /// Puts wrappers that log each invocation in the place of the functions of a new attribute key.
    static void wrapCallbacks(void*& copy, void*& remove, void*& state);
    static void wrapFortranCallbacks(void*& copy, void*& remove);

    /// Works like begin() for a clock reading or random bytes, of a trace::ValueKind, in the main thread.
    /// endValue() must follow ValueRoute::Call.
    ValueRoute beginValue(std::uint32_t kind, std::span<std::byte> buffer, std::int64_t current = 0);
    void endValue(std::uint32_t kind, std::int64_t value, std::span<const std::byte> bytes);

    /// The library's exit handlers call it.
    void beforeExit();

  private:
    [[nodiscard]] bool isProbe() const { return rank.replays() && m_replay->probe.enabled != 0; }
    [[nodiscard]] bool isLive() const { return !rank.replays() || m_replay == &m_control->replay; }
    [[nodiscard]] bool endsInCheckpoint() const {
        return rank.replays() && m_replay->laysCheckpoints >= trace::ShadowKind::EndsInCheckpoint;
    }
    /// Marks or ends a past process that comes to an assignment which it lacks. It may be showing a stop.
    void checkAssignments(bool runs);
    /// `call` is null for a clock reading or random bytes.
    CallTurn::Outcome enterCall(const LoggedCall* call);
    CallTurn::Outcome takeTurn(const LoggedCall* call);
    void leaveCall();
    /// Does the part of leaveCall() that follows the end of the turn in a replay.
    void leaveReplayedCall(std::uint64_t completed);
    template <const CallSpec* kSpec>
    bool beginCall();
    bool beginAside();
    void replayCall();
    /// Logs and runs a callback that MPI makes. `copy` and `flag` are null for a delete function.
    int callBack(Callback callback, void* copy, int* flag);
    int runCallback(const Callback& callback, void* copy, int* flag);
    void setInCall(bool inCall);
    void calledByUnknownThread(Events events);
    [[nodiscard]] TimeNs now() const;
    [[nodiscard]] bool checkpointIsDue();
    [[nodiscard]] bool checkpointIsDueInReplay();
    [[nodiscard]] bool isScheduled(TimeNs time);
    void awaitShadow() const;
    /// `end` is the slot of a checkpoint that only verifies replays.
    void checkpoint(trace::CheckpointKind kind, trace::CheckpointSlot* end = nullptr,
                    HistoryPause* pause = nullptr);
    /// Forks for the image of a long history, and waits until that is written.
    void cutHistory(trace::CheckpointKind kind);
    void checkpointEnd(trace::EndCheckpoint which);
    void startReplay(trace::ReplayControl& control);
    void becomePast(trace::MappingHeader& header, trace::ReplayControl& replay,
                    const trace::CheckpointInfo& info);
    /// The agent calls it in a process that it has restored from the rank's final state.
    static trace::FinalStateResult enterFinalState(const trace::FinalStateRequest& request);
    static void onSignal(int number, siginfo_t* info, void* context);

    trace::DataControl* m_control = nullptr;
    trace::ReplayControl* m_replay = nullptr;
    TimeNs m_replayOrigin = 0;
    bool m_mpiIsReady = false; ///< It is false in a replay that has started before MPI_Init.
    unsigned m_gapCheckpoints = 0;
    Checkpointer m_checkpointer;
    CheckpointSchedule m_schedule;
    Assignments m_assignments;
    OutputCheck m_output;
    Verification m_verification;
};
extern ReplayLayer replayLayer;

} // namespace stopline::preload
