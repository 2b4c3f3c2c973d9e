#pragma once

#include "replay/debugger/job/frames/breakpoint_step.h"
#include "replay/debugger/job/frames/frame_id.h"
#include "replay/debugger/job/frames/statement_frames.h"
#include "replay/debugger/job/rank_view.h"

namespace stopline::replay {

class RankProcess;

/// Carries out the user's steps in one process. A step may take several commands of gdb: one that begins in
/// MPI or in a library first finishes that call, and one that ends in passed code goes on. The process owns
/// its stepper, and shows it each stop before the user sees that.
class RankStepper {
  public:
    /// What the stepper asks of its process.
    struct Driver {
        /// A negative frame is the selected one.
        std::function<void(mi::Resume how, int frame)> resume;
        /// Reports a stop at the present place, without running.
        std::function<void()> stopAgain;
        /// Handles a stop as if gdb had just reported it.
        std::function<void(const mi::StopEvent&)> handleStop;
        std::function<void(int thread)> useThread;
    };

    RankStepper(RankProcess& process, Driver driver);

    [[nodiscard]] StatementFrames& statements() { return m_statements; }

    /// The process must be stopped.
    void step(Verb how);
    /// The process must be stopped. From inside a library, it finishes the call.
    void stepInstruction(Verb how);
    /// Completes the step that `other` has begun. Both processes are in the same MPI call.
    void finishStepOf(const RankStepper& other, Verb how);
    /// Takes the step of `other`, for a later finishStepOf(*this) when that is gone.
    void inheritStep(const RankStepper& other) { m_begin = other.m_begin; }
    [[nodiscard]] bool isByInstruction() const { return m_begin.byInstruction; }

    /// True while a call is being finished, after which the step goes on in the user's function.
    [[nodiscard]] bool isFinishingCall() const { return m_afterCall.has_value(); }
    /// The step will not go on after the call.
    void dropPlan() { m_afterCall.reset(); }
    /// The call has returned to this frame. Calls `endStep` if that is the start of another line, and
    /// otherwise resumes the process.
    void continueAfterCall(const mi::Frame& frame, const std::function<void()>& endStep);
    /// gdb has ended a step in this frame. Returns true if the process was resumed, because the frame is not
    /// at a statement of the user.
    bool continueToStatement(const mi::Frame& frame);

    /// True while the step runs to breakpoints of its own.
    [[nodiscard]] bool hasBreakpoints() const { return m_byBreakpoints.hasBreakpoints(); }
    /// Removes them, and then either hands the stop back to the process or lets gdb finish the step.
    void stopAtBreakpoints(const mi::StopEvent& event);
    /// Removes them, because another stop has ended the step.
    void removeBreakpoints(const mi::StopEvent& event);

  private:
    /// Where and how the last step began.
    struct Begin {
        FrameId depth;    ///< Its level counts from the outermost frame.
        int callLine = 0; ///< The line of the call that has to be finished.
        bool byInstruction = false;
    };

    /// Finishes the calls below the user's frame, and steps there. `how` is Next or Step.
    void stepInUserFrame(mi::Resume how);
    void stepOut();
    void resume(mi::Resume how, int frame = -1) const { m_driver.resume(how, frame); }
    void openGate() const;

    RankProcess& m_process;
    Driver m_driver;
    StatementFrames m_statements;
    BreakpointStep m_byBreakpoints;
    Begin m_begin;
    std::optional<mi::Resume> m_afterCall;
};

} // namespace stopline::replay
