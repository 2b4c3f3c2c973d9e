#pragma once

#include "replay/seeker/mechanisms/lines/function_copy.h"

#include <list>

namespace stopline::seek {

struct ResolvedLine {
    std::string file;
    int line = 0;
    LineTable::Rows rows;
    std::list<FunctionCopy> copies; ///< empty if there is no such line

    /// Returns the addresses of all stops.
    [[nodiscard]] std::set<Address> addresses() const;
};

/// From a source line to the addresses at which its executions begin. Breakpoints and all questions ask here.
/// It owns the LineTable. Its results point into that table, so they must not outlive it.
class LineResolver {
  public:
    LineResolver(ProgramImage& image, const LineTable::Part& part, const std::function<void()>& tick)
        : m_table(image, part, tick) {}

    [[nodiscard]] const LineTable& table() const { return m_table; }
    /// Finds a line, or else the next one with code. `file` is the end of a path. Throws std::runtime_error
    /// if the debug information cannot be read.
    [[nodiscard]] ResolvedLine resolve(const std::string& file, int line, HeadVisits heads) const;
    /// The rows must belong to one line.
    [[nodiscard]] std::list<FunctionCopy> copiesOf(LineTable::Rows rows, HeadVisits heads) const;

  private:
    LineTable m_table;
    std::shared_ptr<expression::StatementOrder::Cache> m_cache = expression::StatementOrder::newCache();
};

} // namespace stopline::seek
