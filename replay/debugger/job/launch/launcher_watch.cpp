#include "replay/debugger/job/launch/launcher_watch.h"

#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/threads.h"
#include "tracelib/machine/machine.h"

#include <algorithm>
#include <filesystem>
#include <sys/syscall.h>

namespace stopline::replay {

namespace {

enum class Waits { ForLock, ForEvents, Otherwise };

std::string programNameOf(qint64 pid) {
    return std::filesystem::path(process::programOf(pid_t(pid))).filename();
}

/// Some systems hide the thread's system call, and others its function in the kernel.
Waits waitOf(pid_t thread) {
    const long call = process::ThreadWait::of(thread).call;
    const QByteArray place = QByteArray::fromStdString(process::waitChannelOf(thread));
    if (call == SYS_futex || place.contains("futex")) {
        return Waits::ForLock;
    }
    const auto polling = {SYS_poll, SYS_ppoll, SYS_select, SYS_pselect6, SYS_epoll_wait, SYS_epoll_pwait};
    const bool polls = std::ranges::count(polling, call) != 0;
    return polls || place.contains("poll") || place.contains("select") ? Waits::ForEvents : Waits::Otherwise;
}

bool isStuck(pid_t pid) {
    return waitOf(pid) == Waits::ForLock && std::ranges::none_of(process::threadsOf(pid), [](pid_t thread) {
               return waitOf(thread) == Waits::Otherwise;
           });
}

} // namespace

bool isOpenMpi4Launcher(qint64 pid) {
    return programNameOf(pid) == "orterun";
}

LauncherWatch::LauncherWatch() {
    connect(&m_timer, &QTimer::timeout, this, &LauncherWatch::look);
}

void LauncherWatch::start(qint64 pid) {
    constexpr int kLookMs = 250;
    m_pid = pid;
    m_looksInLock = 0;
    if (isOpenMpi4Launcher(pid) || programNameOf(pid).ends_with("prte")) { // or ompi-prte
        m_timer.start(kLookMs);
    }
}

void LauncherWatch::look() {
    constexpr int kLooks = 16;
    m_looksInLock = isStuck(pid_t(m_pid)) ? m_looksInLock + 1 : 0;
    if (m_looksInLock == kLooks) {
        m_timer.stop();
        emit deadlocked();
    }
}

} // namespace stopline::replay
