#pragma once

#include "gdbmi/gdb/gdb_session.h"

namespace stopline::replay {

class RankProcess;
class StatementFrames;

/// Ends a line step by breakpoints at statements, in a function with inlined calls or on a line that loops.
/// gdb would pass both by single instructions, and stop wherever a call's code mixes with the caller's.
/// RankStepper owns it.
class BreakpointStep {
  public:
    enum class Kind : std::uint8_t { Over, Into, Out };
    using Resume = std::function<void(mi::Resume how, int frame)>;
    /// With `abandoned`, other threads or recursive calls have hit the breakpoints too often. The event then
    /// names the stepping thread, and gdb's own step has to do the rest.
    using Ended = std::function<void(const mi::StopEvent& event, bool abandoned)>;

    BreakpointStep(RankProcess& process, StatementFrames& statements)
        : m_process(process), m_statements(statements) {}

    /// The user has asked for a new step.
    void reset() { m_abandoned = false; }
    /// Calls `resume` when the breakpoints are set, or `otherwise` if gdb's own step is to be used.
    void begin(const mi::Frame& frame, Kind kind, const Resume& resume,
               const std::function<void()>& otherwise);
    [[nodiscard]] bool hasBreakpoints() const { return m_thread != 0; }
    /// Removes the breakpoints, and turns a hit of one into the end of a step.
    void end(const mi::StopEvent& event, const Ended& then);

  private:
    RankProcess& m_process;
    StatementFrames& m_statements;
    int m_thread = 0;
    bool m_abandoned = false;
};

} // namespace stopline::replay
