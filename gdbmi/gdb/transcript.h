// Recorded conversations with gdb: written by a session, played back to one in tests.
//
// A transcript is text, one line of MI each: "> " what was sent to gdb, "< " what gdb said, "# " anything
// else.
#pragma once

#include <QByteArray>
#include <QFile>
#include <QString>

namespace stopline::mi {

class TranscriptWriter {
  public:
    /// Starts the file anew.
    explicit TranscriptWriter(const QString& path);
    [[nodiscard]] bool ok() const { return m_file.isOpen(); }
    void sent(const QByteArray& bytes);
    void received(const QByteArray& bytes); ///< in any pieces; written line by line
    void note(const QString& text);

  private:
    void write(char mark, const QByteArray& line);

    QFile m_file;
    QByteArray m_partial; ///< of a received line
};

} // namespace stopline::mi
