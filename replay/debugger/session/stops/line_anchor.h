#pragma once

#include <QString>

namespace stopline::replay {

/// Ties a line to its statement, so that a breakpoint can follow an edit. BreakpointTable keeps it with the
/// breakpoint.
class LineAnchor {
  public:
    /// Reads the file's present text.
    LineAnchor(QString file, int line);

    /// The statement's line in the file as it is on disk. For a deleted statement, that of the next one.
    /// From then on the anchor refers to that text.
    int follow();
    [[nodiscard]] const QString& file() const { return m_file; }

  private:
    QString m_file;
    QString m_text;
    int m_line;
};

} // namespace stopline::replay
