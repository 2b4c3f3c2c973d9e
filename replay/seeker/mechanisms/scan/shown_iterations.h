#pragma once

#include "replay/protocol/reading_protocol.h"

#include <map>

namespace stopline::scan {

/// Follows the lines of one call, and keeps what they do in one iteration of each loop. The reader of the
/// call owns it.
class ShownIterations {
  public:
    explicit ShownIterations(const std::vector<seek::ReadLoop>& loops);

    /// A statement with code, which need not run.
    void declare(int line, int lastLine, std::uint64_t code);
    /// The loops around the first line have had further iterations.
    void startMidway() { m_startsMidway = true; }
    /// `code` tells the parts of a compiled line apart, and is 0 in Python. True within the shown iterations.
    bool arrive(int line, std::uint64_t code);
    /// The call stands in a statement without rows. gfortran gives some calls the line of their loop.
    void endIn(int line);
    /// True if the value is kept for the shown iterations.
    bool assign(int line, const std::string& target, const seek::VisitValue& value);
    /// Sets the lines and the loops.
    void fill(seek::CallReading& reading) const;

  private:
    struct Loop {
        seek::ReadLoop lines;
        std::uint64_t wanted = 0;
        std::uint64_t firstCode = 0; ///< of its body
        bool isCounted = true;
        /// What the head has assigned for an iteration that may not come.
        std::map<std::string, seek::VisitValue> counters = {};
        [[nodiscard]] bool isBeyondShown() const { return lines.count > lines.shown; }
    };
    struct Line {
        seek::ReadLine shown;
        std::vector<Loop*> loops = {}; ///< outermost first
    };

    Line& lineAt(int number);
    [[nodiscard]] bool beginsIteration(const Line& line, std::size_t depth, std::uint64_t code) const;
    void beginIteration(Loop& loop);

    std::vector<Loop> m_loops;
    std::map<int, Line> m_lines;
    int m_previous = 0;
    bool m_startsMidway = false;
};

/// Keeps the first values of each target, and its last one.
void addAssignment(std::vector<seek::Assignments>& assignments, const std::string& target,
                   const seek::VisitValue& value);

} // namespace stopline::scan
