#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stopline::debuginfo {

/// The statements of a Fortran source file, as far as they matter for finding calls and loops.
class FortranSource {
  public:
    /// A file that cannot be read has no statements.
    [[nodiscard]] static FortranSource read(const std::string& path);
    FortranSource(std::string_view text, bool fixedForm);

    // Names are in lower case.

    /// The lines that call a subroutine, from the statement at `line` to the end of its procedure.
    [[nodiscard]] std::vector<int> callsFrom(int line, std::string_view name) const;
    /// Works like callsFrom(), from the start of the procedure up to that statement.
    [[nodiscard]] std::vector<int> callsBefore(int line, std::string_view name) const;
    [[nodiscard]] bool mentions(int line, std::string_view name) const;
    /// Counts the arguments of the call at this line. There is no result if the line has no call, or if the
    /// call depends on the preprocessor.
    [[nodiscard]] std::optional<int> argumentCount(int line, std::string_view name) const;
    /// Returns true if the line assigns to one element or uses a loop counter as a subscript, and names no
    /// array section or reduction. Its code then has no loop of its own. An operand that is a whole array
    /// goes unnoticed.
    [[nodiscard]] bool isScalarAssignment(int line) const;

    struct Statement {
        int firstLine = 0;
        int lastLine = 0;
        std::string text; ///< It is in lower case, without blanks, comments and the contents of strings.
        bool conditional = false; ///< A preprocessor directive lies between its lines.
    };
    [[nodiscard]] const std::vector<Statement>& statements() const { return m_statements; }

  private:
    [[nodiscard]] std::vector<Statement>::const_iterator statementFrom(int line) const;

    std::vector<Statement> m_statements;
};

} // namespace stopline::debuginfo
