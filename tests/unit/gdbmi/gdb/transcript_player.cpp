#include "tests/unit/gdbmi/gdb/transcript_player.h"

namespace stopline::mi {

namespace {

qsizetype tokenLength(const QByteArray& line) {
    qsizetype length = 0;
    while (length < line.size() && line[length] >= '0' && line[length] <= '9') {
        ++length;
    }
    return length;
}

} // namespace

TranscriptPlayer::TranscriptPlayer(QObject* parent) : MiTransport(parent) {}

void TranscriptPlayer::loadText(const QByteArray& text) {
    for (const QByteArray& line : text.split('\n')) {
        if (line.startsWith("> ") || line.startsWith("< ")) {
            m_lines.append({line[0] == '>', line.mid(2)});
        }
    }
}

void TranscriptPlayer::start() {
    playReceived();
}

void TranscriptPlayer::send(const QByteArray& bytes) {
    m_partial += bytes;
    for (;;) {
        const qsizetype end = m_partial.indexOf('\n');
        if (end < 0 || m_closed) {
            return;
        }
        const QByteArray request = m_partial.left(end);
        m_partial.remove(0, end + 1);
        expect(request);
    }
}

void TranscriptPlayer::expect(const QByteArray& request) {
    const QByteArray text = request.mid(tokenLength(request));
    const QByteArray recorded = m_next < m_lines.size() ? m_lines[m_next].text : QByteArray("nothing more");
    const qsizetype recordedToken = tokenLength(recorded);
    if (recorded.mid(recordedToken) != text) {
        m_closed = true;
        emit closed(tr("The transcript has %1 where %2 was asked")
                        .arg(QString::fromUtf8(recorded), QString::fromUtf8(request)));
        return;
    }
    m_tokens.insert(recorded.left(recordedToken), request.left(tokenLength(request)));
    ++m_next;
    playReceived();
}

void TranscriptPlayer::playReceived() {
    QByteArray answer;
    bool ends = false;
    while (m_next < m_lines.size() && !m_lines[m_next].sent) {
        const QByteArray& line = m_lines[m_next++].text;
        const qsizetype length = tokenLength(line);
        answer += m_tokens.value(line.left(length), line.left(length)) + line.mid(length) + '\n';
        ends = ends || line.mid(length).startsWith("^exit");
    }
    if (!answer.isEmpty()) {
        emit received(answer);
    }
    if (ends && !m_closed) {
        m_closed = true;
        emit closed(tr("End of the transcript"));
    }
}

} // namespace stopline::mi
