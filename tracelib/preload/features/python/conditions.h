// Evaluates expressions at a Python line, with conditions.py.
#pragma once

#include "tracelib/preload/rank/python/frame_reader.h"

namespace stopline::preload {

/// Turns Python's garbage collector off for a scope. A collection would run the program's finalizers, whose
/// lines are then not reported.
class CollectorPause {
  public:
    CollectorPause() : m_wasOn(python.disableCollector != nullptr && python.disableCollector() != 0) {}
    ~CollectorPause() {
        if (m_wasOn) {
            python.enableCollector();
        }
    }
    CollectorPause(const CollectorPause&) = delete;
    CollectorPause& operator=(const CollectorPause&) = delete;

  private:
    bool m_wasOn;
};

/// LineStops owns the one instance. Its functions need the interpreter's lock, and look at the thread's
/// current frame.
class PythonConditions {
  public:
    /// Sets the rule's outcome and text.
    void decide(trace::PythonRule& rule);
    /// Returns a hash of the numbers in all frames, or 0 if they cannot be read.
    [[nodiscard]] std::uint64_t fingerprint();
    /// Returns a borrowed reference to the variables of the script.
    [[nodiscard]] PythonObject names() { return function("decide") != nullptr ? m_script : nullptr; }

  private:
    /// Returns a borrowed reference to a function of the script, which is run at its first use.
    [[nodiscard]] PythonObject function(const char* name);

    PythonObject m_script = nullptr;
};

/// Runs a script, and returns its variables or null. They start with `name`, unless `value` is null.
[[nodiscard]] PythonObject runPythonScript(const char* source, const char* name = nullptr,
                                           PythonObject value = nullptr);
/// Copies a Python string, which may be null after an error.
void copyPythonText(PythonObject text, std::span<char> out, const char* otherwise);

} // namespace stopline::preload
