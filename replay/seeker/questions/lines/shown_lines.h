#pragma once

#include "replay/seeker/questions/lines/source_values.h"

namespace stopline::seek {

/// Gives each instruction of a call one statement. Inlined code belongs to the statement that calls it,
/// unless its own line is listed. CallReader owns it.
class ShownLines {
  public:
    struct Place {
        Spot statement;          ///< with the instruction's address
        std::string callee = {}; ///< the function that is inlined there; empty for the statement's own code
        bool isInlined = false;
    };

    explicit ShownLines(StatementValues& statements) : m_statements(statements) {}

    void list(const Spot& line) { m_listed.emplace(line.file, line.line); }
    [[nodiscard]] bool isListed(const Spot& line) const { return m_listed.contains({line.file, line.line}); }
    /// Gives an instruction another line than the line table does.
    void correct(Address code, int line) { m_corrected[code] = line; }
    [[nodiscard]] Place placeOf(Address code) const;

  private:
    StatementValues& m_statements;
    std::set<std::pair<std::string, int>> m_listed;
    std::map<Address, int> m_corrected;
};

} // namespace stopline::seek
