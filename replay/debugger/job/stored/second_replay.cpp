#include "replay/debugger/job/stored/second_replay.h"

#include "replay/debugger/files/store_setup.h"
#include "tracelib/format/control/second_replay.h"

#include <QCoreApplication>

#include <fcntl.h>
#include <unistd.h>

namespace stopline::replay {

SecondReplay::SecondReplay(std::shared_ptr<const StoredRank> rank, QString path, const RecordingFile& file)
    : m_rank(std::move(rank)), m_path(std::move(path)),
      m_journal(QByteArray::fromStdString(file.fileJournal)), m_input(QByteArray::fromStdString(file.input)) {
    if (m_sends.open() && ::pipe2(m_pipe.data(), O_CLOEXEC) == 0) {
        m_asked.setSocket(m_pipe[0]);
        m_asked.setEnabled(true);
        QObject::connect(&m_asked, &QSocketNotifier::activated, &m_asked, [this] { start(); });
    }
}

SecondReplay::~SecondReplay() {
    m_asked.setEnabled(false);
    if (m_run) {
        m_run->disconnect();
        m_run->killAndWait(); // before its files are removed
    }
    for (const int end : m_pipe) {
        if (end >= 0) {
            ::close(end);
        }
    }
}

QString SecondReplay::address() const {
    return m_pipe[1] >= 0 ? addressWith(m_pipe[1]) : QString();
}

QString SecondReplay::addressWith(int start) const {
    return QStringLiteral("%1 %2 %3")
        .arg(QCoreApplication::applicationPid())
        .arg(m_sends.handle())
        .arg(start);
}

void SecondReplay::start() {
    m_asked.setEnabled(false);
    CreatedStore store = createReplayStore(m_rank->launch().workingDirectory, m_path, m_journal);
    if (!store.lease || !store.problem.isEmpty()) { // it could repeat writes to the user's files
        finish(0);
        return;
    }
    m_files = std::move(store.lease);
    m_run = std::make_unique<AloneRun>(m_rank, replayLayerSettings(m_files.get()));
    m_run->setHidden({{QString::fromLatin1(trace::kSecondReplayVariable), addressWith(-1)}});
    QObject::connect(m_run.get(), &AloneRun::finished, m_run.get(),
                     [this] { finish(m_run->replayedCalls()); });
    if (!m_run->start(m_input).isEmpty()) {
        finish(0);
    }
}

void SecondReplay::finish(quint64 calls) {
    const std::array<trace::SecondSend, 2> last{{{.calls = calls}, {.calls = trace::SecondSend::kEnd}}};
    constexpr auto kEntryBytes = qint64(sizeof(trace::SecondSend));
    m_sends.seek(m_sends.size() / kEntryBytes * kEntryBytes);
    m_sends.write(reinterpret_cast<const char*>(last.data()), sizeof last);
    m_sends.flush();
}

} // namespace stopline::replay
