#pragma once

#include <QStringList>

#include <optional>
#include <vector>

namespace stopline::parting {

/// A source file of C, C++ or Fortran, divided into statements. It is a value that does not change after its
/// construction.
class SourceText {
  public:
    struct Statement {
        int first = 0; ///< Both are line numbers, counted from 1.
        int last = 0;
        QString code; ///< The code has neither comments nor blanks.
        QString text; ///< This is the statement as written, on one line.
    };

    /// The file's name tells the language.
    SourceText(const QString& name, const QString& text);

    [[nodiscard]] const std::vector<Statement>& statements() const { return m_statements; }
    [[nodiscard]] std::optional<std::size_t> statementAt(int line) const;

  private:
    std::vector<Statement> m_statements;
};

/// Returns, for each statement of `own`, the index of the equal one in `other`, or nothing. The pairs are a
/// longest common subsequence, unless the texts differ in thousands of statements.
[[nodiscard]] std::vector<std::optional<std::size_t>> equalStatements(const SourceText& own,
                                                                      const SourceText& other);

} // namespace stopline::parting
