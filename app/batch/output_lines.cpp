#include "app/batch/output_lines.h"

#include "replay/history/describe/words.h"

namespace stopline::app {

using namespace Qt::StringLiterals;

OutputLines::OutputLines(replay::Uses<replay::ControlApi> session) : m_session(session) {
    m_due.setSingleShot(true);
    m_due.setInterval(std::chrono::milliseconds(200));
    connect(&m_due, &QTimer::timeout, this, &OutputLines::flush);
    connect(session.events(), &replay::SessionEvents::outputAdded, this, &OutputLines::onOutput);
}

void OutputLines::pass(RankId rank, int stream, const QByteArray& lines) {
    const QString prefix = rank.value() < 0 ? u"[launcher] "_s : u"[%1] "_s.arg(rankText(rank));
    emit ready(stream, prefix + QString::fromUtf8(lines).replace(u'\n', u'\n' + prefix));
}

void OutputLines::onOutput(RankId rank, int stream, const QByteArray& bytes) {
    if (!m_session.control().operation().isEmpty()) {
        return; // a rewind repeats output that is already on the screen
    }
    QByteArray& pending = m_partialLines[{rank, stream}].append(bytes);
    if (const qsizetype end = pending.lastIndexOf('\n'); end >= 0) {
        pass(rank, stream, pending.left(end));
        pending.remove(0, end + 1);
    }
    if (!pending.isEmpty() && !m_due.isActive()) {
        m_due.start();
    }
}

void OutputLines::flush() {
    m_due.stop();
    for (const auto& [source, bytes] : std::exchange(m_partialLines, {})) {
        if (!bytes.isEmpty()) {
            pass(source.first, source.second, bytes);
        }
    }
}

} // namespace stopline::app
