#pragma once

#include "gdbmi/source/tokens.h"

#include <span>

namespace stopline::source {

/// Judges by the extension.
[[nodiscard]] bool isFortranFile(std::string_view path);
/// `isFortran` is for an included file, whose name does not tell its language.
[[nodiscard]] Form formOf(std::string_view path, std::string_view text, bool isFortran = false);
/// The result is empty unless the path is a readable regular file of a sensible size.
[[nodiscard]] std::string readText(const std::string& path);

/// A view of the tokens of a SourceFile: one statement, one directive, or several that share lines.
struct Statement {
    std::span<const Token> tokens; ///< There is at least one.
    bool ignoresCase = false;

    [[nodiscard]] int firstLine() const { return tokens.front().line; }
    [[nodiscard]] int lastLine() const { return tokens.back().lastLine; }
    [[nodiscard]] bool isDirective() const { return tokens.front().inDirective; }
    /// Directives between its lines may choose among them.
    [[nodiscard]] bool isConditional() const;

    /// Returns the statement as it is written, on one line and without comments.
    [[nodiscard]] std::string text() const;
    /// Like text(), but meant for patterns: literals are empty, and Fortran is in lower case.
    [[nodiscard]] std::string code() const;
    /// The key is equal for statements that differ only in layout, comments and Fortran's case.
    [[nodiscard]] std::string key() const;
};

/// The one scanner of C, C++ and Fortran files. It expands no macros, and reads all branches of an #if. It
/// owns the tokens, so it must outlive the statements that it returns.
class SourceFile {
  public:
    SourceFile(std::string_view text, Form form);

    /// The list includes the directives between the statements.
    [[nodiscard]] std::vector<Statement> statements() const&;
    /// Joins those that share a line, and the clauses of a `for`, since a line number cannot tell them apart.
    [[nodiscard]] std::vector<Statement> statementsByLine() const&;
    void statements() && = delete;
    void statementsByLine() && = delete;

    /// For gdb's helpers, a line for each statement: its first line, its last line, the column of its last
    /// token, the first line of the joined statements, text() and code(), separated by tabs.
    [[nodiscard]] std::string listing() const;

  private:
    Form m_form;
    std::vector<Token> m_tokens;
};

} // namespace stopline::source
