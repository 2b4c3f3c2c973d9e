#pragma once

#include "gdbmi/debuginfo/statements.h"
#include "gdbmi/gdb/gdb_session.h"

#include <functional>
#include <map>

namespace stopline::replay {

class RankProcess;

/// Returns true if StatementFrames::adjust() has marked the frame. Such a frame names its source as its
/// library, as in Python.
[[nodiscard]] inline bool isPassedFrame(const mi::Frame& frame) {
    return frame.line > 0 && !frame.from.isEmpty() && frame.from == frame.fullName;
}

/// Makes the stops and steps of one process show the user's statement. In optimised code an address has
/// several lines, and gdb often picks that of an inlined accessor or a library header. RankStepper owns it.
class StatementFrames : public QObject {
    Q_OBJECT
  public:
    using Lookup = std::function<debuginfo::Statements(quint64 address)>;
    /// What a step does after gdb has ended it.
    enum class Onward : std::uint8_t { Stop, Repeat, Leave };

    explicit StatementFrames(RankProcess& process) : m_process(process) {}

    void setLookup(Lookup lookup) { m_lookup = std::move(lookup); }
    /// Learns the lines of this gdb's breakpoints.
    void follow(mi::GdbSession& gdb);
    /// gdb's breakpoint was set at an address, but stands for this line.
    void setBreakpointLine(int number, int line) { m_breakpointLines[number] = line; }
    /// The process is on its way to this address, where it has been shown at this line.
    void expect(quint64 address, int line) { m_expected = {address, line}; }

    /// The statement of a process that stands at an address without a gdb.
    [[nodiscard]] debuginfo::Statements awaited(quint64 address) const;
    /// Returns true if gdb's innermost frame is the user's, with the right line.
    [[nodiscard]] bool isPlain(const mi::Frame& top) const;
    /// Corrects the line of the user's frame, and marks the frames that are passed over as library frames.
    void adjust(QVector<mi::Frame>& frames) const;

    /// `how` is Next or Step, or nothing for a command that is never repeated.
    void beginStep(std::optional<mi::Resume> how, int line);
    /// The next Step Over belongs to this caller, if the stack has it.
    void stepIn(const std::optional<mi::Frame>& caller) { m_caller = caller; }
    /// The frame in which a step begins. It points into `frames`, or is null.
    [[nodiscard]] const mi::Frame* takeStepFrame(const QVector<mi::Frame>& frames);
    [[nodiscard]] std::optional<mi::Resume> step() const { return m_step; }
    [[nodiscard]] Onward afterStep(const mi::Frame& top);
    /// After a BreakpointStep to the first instruction of an inlined call, shows that call. False elsewhere.
    bool enterInlinedCall();
    /// The step should first finish the calls that are inlined into the user's frame.
    [[nodiscard]] bool finishesInlined(const mi::Frame& user) const;

  private:
    /// The step has stayed in passed code for so long that it is probably in a loop there.
    [[nodiscard]] bool lingers() const;

    /// The line that a breakpoint or an earlier visit has given to this address, or 0.
    [[nodiscard]] int wantedLine(quint64 address) const;
    [[nodiscard]] const debuginfo::CodeLine& choose(const debuginfo::Statements& code, quint64 address) const;

    RankProcess& m_process;
    Lookup m_lookup = [](quint64) { return debuginfo::Statements(); };
    std::map<int, int> m_breakpointLines; ///< The keys are gdb's numbers.
    std::pair<quint64, int> m_expected;
    std::optional<mi::Resume> m_step;
    std::optional<mi::Frame> m_caller;
    int m_stepLine = 0;
    int m_repeats = 0;
    int m_repeatsInside = 0; ///< This many of the latest repeats have ended in passed frames.
};

} // namespace stopline::replay
