#include "gdbmi/gdb/transcript.h"

namespace stopline::mi {

TranscriptWriter::TranscriptWriter(const QString& path) : m_file(path) {
    static_cast<void>(m_file.open(QIODevice::WriteOnly | QIODevice::Truncate, QFile::ReadOwner | QFile::WriteOwner)); // see ok()
}

// Unbuffered to the file: the transcript of a session that crashed is the interesting one.
void TranscriptWriter::write(char mark, const QByteArray& line) {
    if (ok()) {
        m_file.write(QByteArray(1, mark) + ' ' + line + '\n');
        m_file.flush();
    }
}

void TranscriptWriter::sent(const QByteArray& bytes) {
    for (const QByteArray& line : bytes.split('\n')) {
        if (!line.isEmpty()) {
            write('>', line);
        }
    }
}

void TranscriptWriter::received(const QByteArray& bytes) {
    qsizetype from = 0;
    for (;;) {
        const qsizetype end = bytes.indexOf('\n', from);
        if (end < 0) {
            m_partial += bytes.mid(from);
            return;
        }
        m_partial += bytes.mid(from, end - from);
        if (!m_partial.isEmpty()) {
            write('<', m_partial);
            m_partial.clear();
        }
        from = end + 1;
    }
}

void TranscriptWriter::note(const QString& text) {
    if (!m_partial.isEmpty()) {
        write('<', m_partial);
        m_partial.clear();
    }
    write('#', text.toUtf8());
}

} // namespace stopline::mi
