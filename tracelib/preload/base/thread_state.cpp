#include "tracelib/preload/base/thread_state.h"

#include <cerrno>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::preload {

// GCC ignores the model of the declaration.
__thread ThreadState thread __attribute__((tls_model("initial-exec")));

bool isMainThread() {
    if (thread.role == ThreadState::Role::Unknown) [[unlikely]] {
        const int savedErrno = errno;
        thread.role =
            syscall(SYS_gettid) == syscall(SYS_getpid) ? ThreadState::Role::Main : ThreadState::Role::Other;
        errno = savedErrno;
    }
    return thread.role == ThreadState::Role::Main;
}

} // namespace stopline::preload
