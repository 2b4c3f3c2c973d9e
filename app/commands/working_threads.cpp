#include "app/commands/working_threads.h"

#include <QDir>

#include <algorithm>
#include <linux/futex.h>
#include <sys/syscall.h>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

bool waitsForEvents(long call) {
#ifdef SYS_epoll_wait
    if (call == SYS_epoll_wait || call == SYS_poll) {
        return true;
    }
#endif
    return call == SYS_epoll_pwait || call == SYS_ppoll;
}

/// The file has "running", or the number of a system call and its arguments.
bool isIdleThread(const QString& folder) {
    QFile file(folder + u"/syscall"_s);
    const QByteArrayList words =
        file.open(QIODevice::ReadOnly) ? file.readAll().split(' ') : QByteArrayList();
    bool isInCall = false;
    const long call = words.value(0).toLong(&isInCall);
    const quint64 operation = words.value(2).toULongLong(nullptr, 0) & ~quint64{FUTEX_CLOCK_REALTIME};
    const bool hasTimeout = words.value(4).toULongLong(nullptr, 0) != 0;
    const bool waitsForThread = call == SYS_futex && !hasTimeout &&
                                (operation == FUTEX_WAIT_PRIVATE || operation == FUTEX_WAIT_BITSET_PRIVATE);
    return isInCall && (waitsForThread || waitsForEvents(call));
}

} // namespace

bool hasWorkingThread(qint64 pid) {
    const QDir tasks(u"/proc/%1/task"_s.arg(pid));
    const QStringList threads = tasks.entryList(QDir::Dirs | QDir::NoDotAndDotDot);
    return threads.isEmpty() || std::ranges::any_of(threads, [&](const QString& thread) {
               return thread.toLongLong() != pid && !isIdleThread(tasks.filePath(thread));
           });
}

} // namespace stopline::app
