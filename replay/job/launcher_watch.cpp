#include "replay/job/launcher_watch.h"

#include <QFile>

#include <sys/syscall.h>

namespace stopline::replay {

namespace {

QByteArray launcherFile(qint64 pid, const char* name) {
    QFile file(QStringLiteral("/proc/%1/%2").arg(pid).arg(QLatin1String(name)));
    return file.open(QIODevice::ReadOnly) ? file.readAll() : QByteArray();
}

} // namespace

bool isOpenMpi4Launcher(qint64 pid) {
    return QFile::symLinkTarget(QStringLiteral("/proc/%1/exe").arg(pid)).endsWith(u"/orterun");
}

LauncherWatch::LauncherWatch() {
    connect(&m_timer, &QTimer::timeout, this, &LauncherWatch::look);
}

void LauncherWatch::start(qint64 pid) {
    constexpr int kLookMs = 250;
    m_pid = pid;
    m_looksInLock = 0;
    if (isOpenMpi4Launcher(pid)) {
        m_timer.start(kLookMs);
    }
}

void LauncherWatch::look() {
    constexpr int kLooks = 16;
    // Some systems hide one of the two files.
    const bool inLock = launcherFile(m_pid, "syscall").startsWith(QByteArray::number(SYS_futex) + ' ') ||
                        launcherFile(m_pid, "wchan").contains("futex");
    m_looksInLock = inLock ? m_looksInLock + 1 : 0;
    if (m_looksInLock == kLooks) {
        m_timer.stop();
        emit deadlocked();
    }
}

} // namespace stopline::replay
