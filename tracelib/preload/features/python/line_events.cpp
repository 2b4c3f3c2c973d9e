#include "tracelib/preload/features/python/line_events.h"

#include "tracelib/preload/base/library_heap.h"

#include <algorithm>

namespace stopline::preload {

namespace {

// Of sys.monitoring. The other numbers of tools are for debuggers, coverage tools and profilers.
constexpr int kTool = 4;
constexpr int kStartEvent = 1;
constexpr int kResumeEvent = 2;
constexpr int kReturnEvent = 4;
constexpr int kYieldEvent = 8;
constexpr int kLineEvent = 32;

constinit LineEvents* lineEvents = nullptr;

/// The frames of this thread that evaluateFrame() runs. Each takes room on the C stack.
__thread unsigned nestedFrames __attribute__((tls_model("initial-exec")));

/// Drops a result, or the error in its place.
void discard(PythonObject result) {
    result != nullptr ? python.release(result) : python.restoreError(nullptr, nullptr, nullptr);
}

template <typename Visit>
void forEachThread(const Visit& visit) {
    for (void* one = python.firstThread(python.mainInterpreter()); one != nullptr;
         one = python.nextThread(one)) {
        visit(one);
    }
}

} // namespace

LineEvents::LineEvents(FrameReader& frames, LineListener& listener) : m_frames(frames), m_listener(listener) {
    lineEvents = this;
}

void LineEvents::update(Scope scope) {
    if (scope == m_scope && scope != Scope::Some) {
        return;
    }
    m_scope = scope;
    ++m_updates;
    python.layout.minor >= 12 ? updateMonitoring() : updateTracing();
}

void LineEvents::updateMonitoring() {
    const int raiseEvent = python.layout.minor < 14 ? 1 << 10 : 1 << 11;
    const int unwindEvent = raiseEvent << 2;
    if (m_monitoring == nullptr) {
        static constinit PythonMethod start{"stopline_start", onMonitoredStart};
        static constinit PythonMethod line{"stopline_line", onMonitoredLine};
        static constinit PythonMethod raise{"stopline_raise", onMonitoredRaise};
        static constinit PythonMethod leave{"stopline_return", onMonitoredReturn};
        static constinit PythonMethod unwind{"stopline_unwind", onMonitoredUnwind};
        m_monitoring = python.ofSys("monitoring");
        m_disable = python.namedAttribute(m_monitoring, "DISABLE");
        discard(python.callMethod(m_monitoring, "use_tool_id", "is", kTool, "stopline"));
        const std::pair<int, PythonMethod*> callbacks[] = {
            {kStartEvent, &start},  {kResumeEvent, &start}, {kLineEvent, &line},   {raiseEvent, &raise},
            {kReturnEvent, &leave}, {kYieldEvent, &leave},  {unwindEvent, &unwind}};
        for (const auto& [event, method] : callbacks) {
            discard(python.callMethod(m_monitoring, "register_callback", "iiN", kTool, event,
                                      python.newFunction(method, nullptr, nullptr)));
        }
    }
    // Lines that are still monitored disable themselves at their next event.
    const bool on = m_scope != Scope::Nothing;
    const int leaving = m_scope == Scope::Everything ? kReturnEvent | kYieldEvent | unwindEvent : 0;
    discard(python.callMethod(m_monitoring, "set_events", "ii", kTool,
                              on ? kStartEvent | kResumeEvent | raiseEvent | leaving : 0));
    if (on) {
        discard(python.callMethod(m_monitoring, "restart_events", nullptr));
        forEachThread([this](void* one) {
            m_frames.forEachFrame(one, [this](const void*, PythonObject code) {
                monitor(code);
                return true;
            });
        });
    }
}

void LineEvents::monitor(PythonObject code) const {
    if (m_listener.wantsCode(code)) {
        discard(python.callMethod(m_monitoring, "set_local_events", "iOi", kTool, code, kLineEvent));
    }
}

PythonObject LineEvents::onMonitoredStart(PythonObject, const PythonObject* arguments, ssize_t) {
    const LibraryScope scope;
    lineEvents->monitor(arguments[0]);
    return python.retained(lineEvents->m_disable);
}

PythonObject LineEvents::onMonitoredLine(PythonObject, const PythonObject* arguments, ssize_t) {
    const bool wanted = lineEvents->m_listener.onLine(arguments[0], int(python.integer(arguments[1])));
    return python.retained(wanted ? python.none : lineEvents->m_disable);
}

PythonObject LineEvents::onMonitoredRaise(PythonObject, const PythonObject* arguments, ssize_t) {
    constexpr std::uint64_t kTracebackOfException = 40;
    lineEvents->m_listener.onException(
        arguments[0], python.lineOfInstruction(arguments[0], int(python.integer(arguments[1]))), arguments[2],
        FrameReader::member<PythonObject>(arguments[2], kTracebackOfException));
    return python.retained(python.none);
}

PythonObject LineEvents::onMonitoredReturn(PythonObject, const PythonObject* arguments, ssize_t) {
    lineEvents->m_listener.onLeave(arguments[2]);
    return python.retained(python.none);
}

PythonObject LineEvents::onMonitoredUnwind(PythonObject, const PythonObject*, ssize_t) {
    lineEvents->m_listener.onLeave(nullptr);
    return python.retained(python.none);
}

void LineEvents::updateTracing() {
    // Another tool's evaluator stays, and then all frames are traced.
    void* const interpreter = python.mainInterpreter();
    const auto evaluator = python.evaluatorOf(interpreter);
    if (evaluator == evaluateFrame || evaluator == python.evaluateFrame) {
        python.setEvaluator(interpreter, m_scope != Scope::Nothing ? evaluateFrame : python.evaluateFrame);
    }
    const bool selects = python.evaluatorOf(interpreter) == evaluateFrame;
    forEachThread(
        [&](void* one) { setTracing(one, wantsStack(one) || (m_scope != Scope::Nothing && !selects)); });
}

/// A running frame can return to its caller without passing evaluateFrame().
bool LineEvents::wantsStack(void* threadState) {
    bool wanted = false;
    m_frames.forEachFrame(m_scope != Scope::Nothing ? threadState : nullptr,
                          [&](const void*, PythonObject code) {
                              if (m_listener.wantsCode(code)) {
                                  prepareLineArray(code);
                                  wanted = true;
                              }
                              return true;
                          });
    return wanted;
}

/// The program's own trace function stays.
void LineEvents::setTracing(void* threadState, bool on) const {
    void* const own = reinterpret_cast<void*>(onTraceEvent);
    if (m_frames.tracerOf(threadState) == (on ? nullptr : own)) {
        python.setTracer(threadState, on ? onTraceEvent : nullptr, nullptr);
    }
}

/// Python 3.11 makes this table for each code object that it traces. Taken from the program's heap, it would
/// move the arrays that are allocated later.
void LineEvents::prepareLineArray(PythonObject code) const {
    constexpr std::uint64_t kUnits = 16;
    constexpr std::uint64_t kEntryBytes = 54;
    constexpr std::uint64_t kLineArray = 160;
    if (python.layout.minor != 11 || FrameReader::member<void*>(code, kLineArray) != nullptr) {
        return;
    }
    const LibraryScope library;
    const PythonScope scope;
    const auto units = FrameReader::member<long>(code, kUnits);
    auto* lines = static_cast<std::int32_t*>(python.allocate(std::size_t(units) * sizeof(std::int32_t)));
    PythonObject ranges = lines != nullptr ? python.callMethod(code, "co_lines", nullptr) : nullptr;
    if (ranges == nullptr) {
        return;
    }
    std::fill_n(lines, units, -1);
    for (PythonObject range = nullptr; (range = python.next(ranges)) != nullptr; python.release(range)) {
        const auto unitAt = [&](int i) {
            return std::min(python.integer(python.tupleItem(range, i)) / 2, units);
        };
        if (PythonObject line = python.tupleItem(range, 2); line != python.none) {
            std::fill(lines + unitAt(0), lines + unitAt(1), std::int32_t(python.integer(line)));
        }
    }
    python.release(ranges);
    constexpr short kBytes = sizeof(std::int32_t);
    std::memcpy(static_cast<char*>(code) + kEntryBytes, &kBytes, sizeof kBytes);
    std::memcpy(static_cast<char*>(code) + kLineArray, static_cast<void*>(&lines), sizeof(void*));
}

PythonObject LineEvents::evaluateFrame(void* threadState, void* frame, int throws) {
    constexpr unsigned kMostNested = 2000;
    LineEvents& self = *lineEvents;
    PythonObject code = self.m_frames.codeOf(frame);
    const bool traced = self.m_frames.tracerOf(threadState) != nullptr;
    const std::uint64_t updates = self.m_updates;
    // Without an evaluator, 3.11 recurses without the C stack. Deep recursion needs that.
    const bool deep = ++nestedFrames == kMostNested && python.layout.minor == 11;
    const bool wanted = self.m_listener.wantsCode(code) || deep;
    if (deep) {
        python.setEvaluator(python.mainInterpreter(), python.evaluateFrame);
    }
    if (wanted) {
        self.prepareLineArray(code);
    }
    if (wanted != traced) {
        self.setTracing(threadState, wanted);
    }
    PythonObject result = python.evaluateFrame(threadState, frame, throws);
    --nestedFrames;
    if (deep) {
        self.updateTracing();
    } else if (updates != self.m_updates) {
        self.setTracing(threadState, self.wantsStack(threadState));
    } else if (wanted != traced) {
        self.setTracing(threadState, traced);
    }
    return result;
}

int LineEvents::onTraceEvent(PythonObject, PythonObject frameObject, int what, PythonObject argument) {
    constexpr int kException = 1;
    constexpr int kLine = 2;
    constexpr int kReturn = 3;
    if (what == kReturn && lineEvents->m_scope == Scope::Everything) {
        lineEvents->m_listener.onLeave(argument);
    }
    if (what != kLine && what != kException) {
        return 0;
    }
    PythonObject code = python.codeOf(frameObject);
    python.release(code); // the frame keeps it
    if (what == kLine) {
        lineEvents->m_listener.onLine(code, python.lineNumber(frameObject));
    } else {
        lineEvents->m_listener.onException(code, python.lineNumber(frameObject),
                                           python.tupleItem(argument, 1), python.tupleItem(argument, 2));
    }
    return 0;
}

} // namespace stopline::preload
