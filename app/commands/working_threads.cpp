#include "app/commands/working_threads.h"

#include "gdbmi/base/process/threads.h"

#include <algorithm>
#include <linux/futex.h>
#include <sys/syscall.h>

namespace stopline::app {

namespace {

bool waitsForEvents(long call) {
#ifdef SYS_epoll_wait
    if (call == SYS_epoll_wait || call == SYS_poll) {
        return true;
    }
#endif
    return call == SYS_epoll_pwait || call == SYS_ppoll;
}

bool isIdleThread(pid_t thread) {
    const process::ThreadWait wait = process::ThreadWait::of(thread);
    const quint64 operation = wait.arguments[1] & ~quint64{FUTEX_CLOCK_REALTIME};
    const bool waitsForThread = wait.call == SYS_futex && !wait.isTimedFutexWait() &&
                                (operation == FUTEX_WAIT_PRIVATE || operation == FUTEX_WAIT_BITSET_PRIVATE);
    return waitsForThread || waitsForEvents(wait.call);
}

} // namespace

bool hasWorkingThread(qint64 pid) {
    const std::vector<pid_t> threads = process::threadsOf(pid_t(pid));
    return threads.empty() || std::ranges::any_of(threads, [pid](pid_t thread) {
               return thread != pid && !isIdleThread(thread);
           });
}

} // namespace stopline::app
