#include "replay/debugger/job/launch/launcher_watch.h"

#include "tracelib/machine/machine.h"

#include <QDir>
#include <QFile>

#include <algorithm>
#include <sys/syscall.h>

namespace stopline::replay {

namespace {

enum class Waits { ForLock, ForEvents, Otherwise };

QString programOf(qint64 pid) {
    return QFile::symLinkTarget(QStringLiteral("/proc/%1/exe").arg(pid)).section(u'/', -1);
}

QByteArray contentsOf(const QString& path) {
    QFile file(path);
    return file.open(QIODevice::ReadOnly) ? file.readAll() : QByteArray();
}

/// `task` is a thread's folder in /proc. Some systems hide one of the two files.
Waits waitOf(const QString& task) {
    const QByteArray call = contentsOf(task + QStringLiteral("/syscall"));
    const QByteArray place = contentsOf(task + QStringLiteral("/wchan"));
    const auto isIn = [&call](int number) { return call.startsWith(QByteArray::number(number) + ' '); };
    if (isIn(SYS_futex) || place.contains("futex")) {
        return Waits::ForLock;
    }
    const auto polling = {SYS_poll, SYS_ppoll, SYS_select, SYS_pselect6, SYS_epoll_wait, SYS_epoll_pwait};
    return std::ranges::any_of(polling, isIn) || place.contains("poll") || place.contains("select")
               ? Waits::ForEvents
               : Waits::Otherwise;
}

bool isStuck(qint64 pid) {
    const QDir tasks(QStringLiteral("/proc/%1/task").arg(pid));
    return waitOf(tasks.filePath(QString::number(pid))) == Waits::ForLock &&
           std::ranges::none_of(tasks.entryList(QDir::Dirs | QDir::NoDotAndDotDot), [&](const QString& task) {
               return waitOf(tasks.filePath(task)) == Waits::Otherwise;
           });
}

} // namespace

bool isOpenMpi4Launcher(qint64 pid) {
    return programOf(pid) == u"orterun";
}

qint64 firstChildOf(qint64 pid) {
    return contentsOf(QStringLiteral("/proc/%1/task/%1/children").arg(pid)).split(' ').first().toLongLong();
}

LauncherWatch::LauncherWatch() {
    connect(&m_timer, &QTimer::timeout, this, &LauncherWatch::look);
}

void LauncherWatch::start(qint64 pid) {
    constexpr int kLookMs = 250;
    m_pid = pid;
    m_looksInLock = 0;
    if (isOpenMpi4Launcher(pid) || programOf(pid).endsWith(u"prte")) { // or ompi-prte
        m_timer.start(kLookMs);
    }
}

void LauncherWatch::look() {
    constexpr int kLooks = 16;
    m_looksInLock = isStuck(m_pid) ? m_looksInLock + 1 : 0;
    if (m_looksInLock == kLooks) {
        m_timer.stop();
        emit deadlocked();
    }
}

} // namespace stopline::replay
