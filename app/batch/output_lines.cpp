#include "app/batch/output_lines.h"

#include "replay/model/describe/words.h"

namespace stopline::app {

using namespace Qt::StringLiterals;

OutputLines::OutputLines(replay::Uses<replay::ControlApi> session) : m_session(session) {
    m_due.setSingleShot(true);
    m_due.setInterval(std::chrono::milliseconds(200));
    connect(&m_due, &QTimer::timeout, this, &OutputLines::passOverdueLines);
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
    auto& [pending, due] = m_partialLines[{rank, stream}];
    if (pending.isEmpty() || bytes.contains('\n')) {
        due.setRemainingTime(m_due.interval());
    }
    if (const qsizetype end = pending.append(bytes).lastIndexOf('\n'); end >= 0) {
        pass(rank, stream, pending.left(end));
        pending.remove(0, end + 1);
    }
    if (!pending.isEmpty() && !m_due.isActive()) {
        m_due.start();
    }
}

void OutputLines::passOverdueLines() {
    for (auto& [source, line] : m_partialLines) {
        if (line.bytes.isEmpty()) {
            continue;
        }
        if (line.due.hasExpired()) {
            pass(source.first, source.second, std::exchange(line.bytes, {}));
        } else {
            m_due.start();
        }
    }
}

void OutputLines::flush() {
    m_due.stop();
    for (auto& [source, line] : m_partialLines) {
        if (!line.bytes.isEmpty()) {
            pass(source.first, source.second, std::exchange(line.bytes, {}));
        }
    }
}

} // namespace stopline::app
