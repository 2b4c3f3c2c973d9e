#pragma once

#include <QStringList>

#include <optional>
#include <vector>

namespace stopline::parting {

/// A source file of C, C++ or Fortran, divided into statements.
class SourceText {
  public:
    struct Statement {
        int first = 0; ///< lines, from 1
        int last = 0;
        QString code; ///< without comments and blanks
        QString text; ///< as written, on one line
    };

    /// The file's name tells the language.
    SourceText(const QString& name, const QString& text);

    [[nodiscard]] const std::vector<Statement>& statements() const { return m_statements; }
    [[nodiscard]] std::optional<std::size_t> statementAt(int line) const;

  private:
    std::vector<Statement> m_statements;
};

/// For each statement of `own`, the index of the equal one in `other`, or nothing. The pairs are a longest
/// common subsequence, unless the texts differ in thousands of statements.
[[nodiscard]] std::vector<std::optional<std::size_t>> equalStatements(const SourceText& own,
                                                                      const SourceText& other);

} // namespace stopline::parting
