#pragma once

#include "gdbmi/source/source_file.h"

#include <QDateTime>
#include <QSet>

#include <optional>

namespace stopline::app {

/// Finds the names that a source line uses. It keeps the last file. VariablesDock owns it.
class LineNames {
  public:
    /// Returns the names in the statements that cover the line, without members and literals. Fortran's are
    /// in lower case.
    [[nodiscard]] QSet<QString> at(const QString& debugPath, int line);
    /// Returns the names that the file declares with `parameter` or `constexpr` before the line, unless a
    /// later declaration with `::` makes them variables.
    [[nodiscard]] QSet<QString> constantsAt(const QString& debugPath, int line);

  private:
    void load(const QString& debugPath);

    std::pair<QString, QDateTime> m_version;
    std::optional<source::SourceFile> m_file;
    std::vector<source::Statement> m_statements; ///< The statements of `m_file`.
};

} // namespace stopline::app
