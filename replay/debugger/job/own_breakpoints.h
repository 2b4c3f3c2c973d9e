#pragma once

#include "replay/debugger/job/rank_view.h"

#include <functional>
#include <optional>

namespace stopline::replay {

class RankProcess;

/// The breakpoints that the debugger sets in one process for its own purposes, and the meaning of their hits.
/// The process owns this object. The numbers are those of its present gdb, and 0 stands for none.
class OwnBreakpoints {
  public:
    struct Reason {
        StopWhy why = StopWhy::Paused;
        QString detail = {};
    };

    explicit OwnBreakpoints(RankProcess& process) : m_process(process) {}

    /// Sets the breakpoint in the library's stop function, where the rank stops at a stopline or before a
    /// fatal end. Calls `done` unless the process or its gdb has gone meanwhile.
    void watchStopFunction(const std::function<void()>& done);
    /// Deletes that breakpoint if there is one, because its address is about to vanish, and then calls
    /// `done`.
    void unwatchStopFunction(const std::function<void()>& done);
    void watchPythonExceptions();
    /// Lets the process go to the first line of its main program. `otherwise` is called instead if there is
    /// no main function. Without it, one that a library may yet bring is awaited.
    void runToMain(const std::function<void()>& otherwise);
    [[nodiscard]] bool hasStart() const { return m_numbers.start != 0; }
    /// A hit of this breakpoint counts as the end of a step, up to the next stop.
    void setDestination(int number) { m_numbers.destination = number; }
    [[nodiscard]] bool hasDestination() const { return m_numbers.destination != 0; }
    /// The gdb that had the breakpoints has died.
    void forget() { m_numbers = {}; }

    /// Nothing if the stop is at none of these breakpoints.
    [[nodiscard]] std::optional<Reason> reasonOf(const mi::StopEvent& event) const;

  private:
    struct Numbers {
        int stopFunction = 0;
        int start = 0;
        int destination = 0;
        int pythonException = 0;
    };

    void runToFunction(std::size_t candidate, const std::function<void()>& otherwise);
    void startAt(int number);
    [[nodiscard]] Reason reasonInStopFunction() const;

    RankProcess& m_process;
    Numbers m_numbers;
};

} // namespace stopline::replay
