// Decides at which Python lines a rank stops: for breakpoints, steps and routes. In a probe it notes those
// lines for the seeker instead.
#pragma once

#include "tracelib/preload/features/python/line_events.h"
#include "tracelib/preload/features/python/probe_observer.h"
#include "tracelib/preload/features/python/route_tracker.h"

namespace stopline::preload {

/// PythonRank owns the one instance, and the control block and the reader that it refers to.
class LineStops final : public LineListener {
  public:
    LineStops(trace::PythonControl& control, FrameReader& frames);

    /// Acts on the debugger's changes, if there are any. It takes the interpreter's lock then.
    void refresh();
    /// Call it when gdb has attached before MPI_Init: at the script's first line, or at a call of
    /// breakpoint().
    void startScript(bool atFirstLine);
    /// Call it when the main thread returns from a traced MPI call.
    void onReturn();
    /// Call it when this process has been forked from a checkpoint. Safe in a signal handler.
    void enterPast(bool isProbe);
    /// Tells the seeker where a probe is.
    void publishPlace(PythonObject code, int line);
    [[nodiscard]] bool isProbe() const { return m_isProbe; }

    [[nodiscard]] bool wantsCode(PythonObject code) override;
    bool onLine(PythonObject code, int line) override;
    void onException(PythonObject code, int line, PythonObject exception, PythonObject traceback) override;
    void onLeave(PythonObject result) override;
    void onBreakpointCall();
    /// Call it when the main thread of a probe enters a traced MPI call.
    void onMpiCall() { m_observer.report(trace::PythonEvent::MpiCall); }
    /// Returns a borrowed reference to the exception, or null unless a thread has stopped where it was
    /// raised.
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

    /// Returns false if the point is of no interest.
    bool pass(const Point& point);
    /// Returns one bit for each rule in the code's file that may lie in the code, and kStepBit.
    [[nodiscard]] std::uint64_t interestIn(PythonObject code, CodeFacts facts);
    [[nodiscard]] std::uint64_t findInterest(PythonObject code, CodeFacts facts) const;
    [[nodiscard]] bool endsStep(PythonObject code) const;
    /// Returns the rules among `interest` that are for this point. A point without an exception has every
    /// class.
    [[nodiscard]] std::uint64_t rulesAt(const Point& point, std::uint64_t interest) const;
    /// Sets their outcomes, and returns the last one that is hit.
    const trace::PythonRule* decide(std::uint64_t rules);
    [[nodiscard]] bool isCountedInProbe() const;
    /// Publishes the line of the innermost frame with a file, after skipping so many frames.
    void publishFrame(int skipped);
    /// Returns the previous line of the innermost frame, or 0 if it has run none.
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
    std::uint64_t m_generation = 0; ///< This generation of the control block has been acted on.
    bool m_isProbe = false;
    std::uint64_t m_publishedCode = 0;
    const void* m_publishedFrame = nullptr;
    PythonObject m_raised = nullptr;
    Memo<4096> m_interest;
};

} // namespace stopline::preload
