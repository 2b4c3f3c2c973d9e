#pragma once

#include "replay/protocol/peek_protocol.h"

#include <QString>

#include <string>
#include <vector>

namespace stopline::simulated {

/// Answers the debugger's requests for one rank, with records of the shape that gdb 13 has. It knows
/// breakpoints, `continue`, `next`, stacks and values, and accepts any other request.
///
/// The rank never reaches a breakpoint of the user. A step ends at once, in the next line of the innermost
/// frame that has one. The variable `rank` has the rank's number, and any other expression is 7.
class SimulatedGdb {
  public:
    using Lines = std::vector<std::string>;

    /// `libraries` must outlive the object.
    SimulatedGdb(int rank, std::vector<peek::Frame> stack, const std::vector<std::string>& libraries)
        : m_rank(rank), m_stack(std::move(stack)), m_libraries(libraries) {}

    [[nodiscard]] static Lines greeting();
    /// Takes whole lines.
    [[nodiscard]] Lines answer(const QString& requests);
    /// The agent sends SIGSTOP to the rank.
    [[nodiscard]] Lines interrupt();

  private:
    void perform(const QString& token, const QString& request);
    void attach(const QString& token);
    void resume(const QString& token);
    [[nodiscard]] QString insertBreakpoint(const QString& location);
    /// Returns the helper's reply as JSON.
    [[nodiscard]] QString callHelper(const QString& name, const QString& hexArguments);
    [[nodiscard]] QString frameText(std::size_t level) const;
    void say(const QString& line) { m_said.push_back(line.toStdString() + '\n'); }
    void sayResult(const QString& line);
    void sayStop(const QString& reason);

    int m_rank;
    std::vector<peek::Frame> m_stack;
    const std::vector<std::string>& m_libraries;
    int m_lastBreakpoint = 0;
    int m_stepBreakpoint = 0; ///< It is 0 unless a step is under way.
    bool m_runs = false;
    Lines m_said;
};

} // namespace stopline::simulated
