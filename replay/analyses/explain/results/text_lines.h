#pragma once

#include <QFile>

#include <string_view>

namespace stopline::explain {

/// Reads a text file in pieces of whole lines.
class TextLines {
  public:
    /// Skips the hole that a rank leaves when it appends.
    explicit TextLines(const QString& path);

    [[nodiscard]] bool hasFailed() const { return m_file.error() != QFile::NoError; }
    /// Returns fewer lines at the end of the file. The text is valid until the next call.
    std::string_view read(qsizetype count);
    /// Returns the number of lines.
    qsizetype skip(qsizetype most = PTRDIFF_MAX);

  private:
    bool fill();

    QFile m_file;
    QByteArray m_buffer;
    qsizetype m_used = 0;
};

} // namespace stopline::explain
