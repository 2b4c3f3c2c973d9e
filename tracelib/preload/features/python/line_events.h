// Makes the interpreter report the lines that a listener wants. Other functions run at their usual speed.
#pragma once

#include "tracelib/preload/rank/python/frame_reader.h"

namespace stopline::preload {

/// Receives the events of LineEvents. All its functions are called with the interpreter's lock.
class LineListener {
  public:
    [[nodiscard]] virtual bool wantsCode(PythonObject code) = 0;
    /// Returns false if the line is of no interest until the next LineEvents::update().
    virtual bool onLine(PythonObject code, int line) = 0;
    /// An exception has been raised in the frame, or has come to it from a callee. `traceback` starts there.
    virtual void onException(PythonObject code, int line, PythonObject exception, PythonObject traceback) = 0;

    /// It is called only with the scope Everything. `result` is null if an exception leaves the frame.
    virtual void onLeave(PythonObject result) = 0;

  protected:
    ~LineListener() = default;
};

/// Passes the interpreter's events to a listener, through sys.monitoring. Before Python 3.12 it has a trace
/// function, and switches that on for each wanted frame. LineStops owns the one instance.
class LineEvents {
  public:
    enum class Scope : std::uint8_t { Nothing, Some, Everything };

    LineEvents(FrameReader& frames, LineListener& listener);

    /// Call it with the interpreter's lock whenever the listener wants other lines.
    void update(Scope scope);

  private:
    void updateMonitoring();
    void monitor(PythonObject code) const;
    static PythonObject onMonitoredStart(PythonObject, const PythonObject* arguments, ssize_t);
    static PythonObject onMonitoredLine(PythonObject, const PythonObject* arguments, ssize_t);
    static PythonObject onMonitoredRaise(PythonObject, const PythonObject* arguments, ssize_t);

    static PythonObject onMonitoredReturn(PythonObject, const PythonObject* arguments, ssize_t);
    static PythonObject onMonitoredUnwind(PythonObject, const PythonObject*, ssize_t);

    void updateTracing();
    [[nodiscard]] bool wantsStack(void* threadState);
    void setTracing(void* threadState, bool on) const;
    void prepareLineArray(PythonObject code) const;
    static PythonObject evaluateFrame(void* threadState, void* frame, int throws);
    static int onTraceEvent(PythonObject, PythonObject frameObject, int what, PythonObject argument);

    FrameReader& m_frames;
    LineListener& m_listener;
    Scope m_scope = Scope::Nothing;
    std::uint64_t m_updates = 0;
    PythonObject m_monitoring = nullptr;
    PythonObject m_disable = nullptr;
};

} // namespace stopline::preload
