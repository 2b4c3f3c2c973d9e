// Decides at which Python lines a rank stops: for breakpoints, steps and routes. In a probe it notes those
// lines for the seeker instead.
#pragma once

#include "tracelib/preload/features/python/line_events.h"
#include "tracelib/preload/features/python/probe_observer.h"
#include "tracelib/preload/features/python/route_tracker.h"

namespace stopline::preload {

class LineStops final : public LineListener {
  public:
    LineStops(trace::PythonControl& control, FrameReader& frames);

    /// Acts on the debugger's changes, if there are any. It takes the interpreter's lock then.
    void refresh();
    /// gdb has attached before MPI_Init: at the script's first line, or at a call of breakpoint().
    void startScript(bool atFirstLine);
    /// The main thread returns from a traced MPI call.
    void onReturn();
    /// This process has been forked from a checkpoint. Safe in a signal handler.
    void enterPast(bool isProbe);
    /// Tells the seeker where a probe is.
    void publishPlace(PythonObject code, int line);
    [[nodiscard]] bool isProbe() const { return m_isProbe; }

    [[nodiscard]] bool wantsCode(PythonObject code) override;
    bool onLine(PythonObject code, int line) override;
    void onException(PythonObject code, int line, PythonObject exception, PythonObject traceback) override;
    void onLeave(PythonObject result) override;
    void onBreakpointCall();
    /// The main thread of a probe enters a traced MPI call.
    void onMpiCall() { m_observer.report(trace::PythonEvent::MpiCall); }
    /// Borrowed. Null unless a thread has stopped where this exception was raised.
    [[nodiscard]] PythonObject raised() const { return m_raised; }

  private:
    /// A moment at which a thread can stop. Routes and probes count all kinds like lines.
    struct Point {
        enum class Kind : std::uint8_t { Line, Raise, BreakpointCall };

        PythonObject code;
        CodeFacts facts;
        int line;
        Kind kind = Kind::Line;
        PythonObject exception = nullptr;

        [[nodiscard]] std::uint64_t key() const {
            return kind == Kind::Line ? mixKey(facts.key, line) : mixKey(mixKey(facts.key, line), Word(kind));
        }
    };

    /// False if the point is of no interest.
    bool pass(const Point& point);
    /// One bit for each rule in the code's file that may lie in the code, and kStepBit.
    [[nodiscard]] std::uint64_t interestIn(PythonObject code, CodeFacts facts);
    [[nodiscard]] std::uint64_t findInterest(PythonObject code, CodeFacts facts) const;
    [[nodiscard]] bool endsStep(PythonObject code) const;
    /// The rules among `interest` that are for this point. A point without an exception has every class.
    [[nodiscard]] std::uint64_t rulesAt(const Point& point, std::uint64_t interest) const;
    /// Sets their outcomes, and returns the last one that is hit.
    const trace::PythonRule* decide(std::uint64_t rules);
    [[nodiscard]] bool isCountedInProbe() const;
    /// Publishes the line of the innermost frame with a file, after skipping so many frames.
    void publishFrame(int skipped);
    /// Of the innermost frame; 0 if it has run none.
    [[nodiscard]] int lineBefore() const;
    void passInProbe(const Point& point);
    void callStopFunction(const Point& point, bool hasRoute);

    trace::PythonControl& m_control;
    FrameReader& m_frames;
    LineEvents m_events{m_frames, *this};
    PythonConditions m_conditions;
    RouteTracker m_routes{m_control, m_conditions};
    ProbeObserver m_observer{m_control, m_frames, m_conditions};
    std::uint64_t m_mainThread;
    std::uint64_t m_generation = 0; ///< that has been acted on
    bool m_isProbe = false;
    std::uint64_t m_publishedCode = 0;
    const void* m_publishedFrame = nullptr;
    PythonObject m_raised = nullptr;
    Memo<4096> m_interest;
};

} // namespace stopline::preload
