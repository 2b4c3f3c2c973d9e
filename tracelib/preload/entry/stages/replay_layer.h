// The layer between the program and the traced wrappers. In the live rank it logs calls and takes
// checkpoints. In a past process, or a rank that runs alone, it performs the calls from the log.
#pragma once

#include "tracelib/preload/features/checkpoint/assignments.h"
#include "tracelib/preload/features/checkpoint/checkpointer.h"
#include "tracelib/preload/features/checkpoint/output_check.h"
#include "tracelib/preload/features/checkpoint/schedule.h"
#include "tracelib/preload/features/checkpoint/verification.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <csignal>

namespace stopline::preload {

/// One instance, in static memory. It serves the thread that claimed the mapping.
class ReplayLayer {
  public:
    /// Starts as the agent asks. `openFile` opens a descriptor of the agent.
    void open(int (*openFile)(std::int32_t number, int flags));

    /// True if the entry point must go through begin().
    [[nodiscard]] bool concerns(Events events) {
        if (rank.logMode == LogMode::Off || (thread.depth != 0 && !inCallback()) || !rank.owner) {
            return false;
        }
        if (&thread != dataLog.owner) [[unlikely]] {
            calledByOtherThread(events);
            return false;
        }
        return !dataLog.inCall;
    }
    /// The same for MPI_Abort, which any thread may call without ending the log.
    [[nodiscard]] bool concernsAbort();
    /// True in the program's code below a traced call.
    [[nodiscard]] bool inCallback() const {
        return &thread == dataLog.owner && m_callbacks != 0 && !dataLog.inCall && thread.depth != 0;
    }
    /// True: the call was replayed and has result(). False: the caller performs it and calls end().
    template <typename... Arguments>
    bool begin(const CallSpec& spec, const void* site, Arguments... arguments) {
        static_assert(sizeof...(arguments) <= trace::kArgumentBases);
        m_call.spec = &spec;
        m_call.events = thread.depth == 0 ? spec.events : Events::None;
        m_call.begun = false;
        m_call.site = toWord(site);
        [[maybe_unused]] Word* word = m_call.words;
        ((*word++ = toWord(arguments)), ...);
        return beginCall();
    }
    [[nodiscard]] Word result() const { return m_result; }
    [[nodiscard]] MPI_Status* statuses() const { return dataLog.logger.statuses(); }
    void end(Word result);
    /// Puts wrappers that log each invocation in the place of the functions of a new attribute key.
    static void wrapCallbacks(void*& copy, void*& remove, void*& state);
    static void wrapFortranCallbacks(void*& copy, void*& remove);

    /// The same for a clock reading or random bytes, of a trace::ValueKind.
    bool beginValue(std::uint32_t kind, std::span<std::byte> buffer, std::int64_t current = 0);
    void endValue(std::uint32_t kind, std::int64_t value, std::span<const std::byte> bytes);

    /// Called by the library's exit handlers.
    void beforeExit();

  private:
    [[nodiscard]] bool isProbe() const { return rank.replays() && m_replay->probe.enabled != 0; }
    [[nodiscard]] bool isLive() const { return !rank.replays() || m_replay == &m_control->replay; }
    /// Marks or ends a past process that comes to an assignment which it lacks. It may be showing a stop.
    void checkAssignments(bool runs);
    /// `call` is null for a clock reading or random bytes.
    void enterCall(const LoggedCall* call);
    void leaveCall();
    bool beginCall();
    /// Logs and runs a callback that MPI makes. `copy` and `flag` are null for a delete function.
    int callBack(Callback callback, void* copy, int* flag);
    void replayCallbacks();
    int runCallback(const Callback& callback, void* copy, int* flag);
    void setInCall(bool inCall);
    void calledByOtherThread(Events events);
    [[nodiscard]] TimeNs now() const;
    [[nodiscard]] bool checkpointIsDue();
    void awaitShadow() const;
    /// `end` is the slot of a checkpoint that only verifies replays.
    void checkpoint(trace::CheckpointKind kind, trace::CheckpointSlot* end = nullptr);
    void checkpointEnd(trace::EndCheckpoint which);
    void startReplay(trace::ReplayControl& control);
    void becomePast(trace::PastControl& past, const trace::CheckpointInfo& info);
    static void onSignal(int number, siginfo_t* info, void* context);

    trace::DataControl* m_control = nullptr;
    trace::ReplayControl* m_replay = nullptr;
    LoggedCall m_call{};
    Word m_result = 0;
    TimeNs m_replayOrigin = 0;
    std::uint64_t m_eventAtEntry = 0; ///< of the call in progress
    bool m_mpiIsReady = false;        ///< false in a replay that has started before MPI_Init
    unsigned m_gapCheckpoints = 0;
    unsigned m_callbacks = 0; ///< in progress
    Checkpointer m_checkpointer;
    CheckpointSchedule m_schedule;
    Assignments m_assignments;
    OutputCheck m_output;
    Verification m_verification;
};
extern ReplayLayer replayLayer;

} // namespace stopline::preload
