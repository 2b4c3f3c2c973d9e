#include "replay/seeker/mechanisms/probe/ptrace_calls.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/seeker/mechanisms/probe/inquiry.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

namespace stopline::seek {

int ptraceError(const PtraceCall& call) {
    // Unlike libc's function, the system call stores the result of a PEEK, so -1 always means a failure.
    if (::syscall(SYS_ptrace, call.request, call.thread, call.address, call.data) >= 0) {
        return 0;
    }
    const int error = errno;
    STOPLINE_LOG("ptrace request ", call.request, " on thread ", call.thread, ": ", std::strerror(error));
    return error;
}

void throwPtraceError(const PtraceCall& call, int error) {
    throw SearchError(
        std::string("cannot be searched, because ptrace failed: ") + std::strerror(error) + " (request " +
        std::to_string(call.request) + ")" +
        (error == ESRCH ? "; a replay process was killed, and the host may be out of memory" : ""));
}

void checkedPtrace(const PtraceCall& call) {
    if (const int error = ptraceError(call); error != 0) {
        throwPtraceError(call, error);
    }
}

bool ptraceIfAlive(const PtraceCall& call) {
    const int error = ptraceError(call);
    if (error != 0 && error != ESRCH) {
        throwPtraceError(call, error);
    }
    return error == 0;
}

int awaitThread(int thread) {
    int status = 0;
    while (::waitpid(thread, &status, __WALL) < 0 && errno == EINTR) {
    }
    return status;
}

bool hasPendingTrap(int thread) {
    constexpr int kMost = 16;
    siginfo_t pending[kMost] = {};
    __ptrace_peeksiginfo_args wanted{0, 0, kMost};
    return ptraceIfAlive({PTRACE_PEEKSIGINFO, thread, pending, reinterpret_cast<std::uintptr_t>(&wanted)}) &&
           std::ranges::any_of(pending, [](const siginfo_t& one) {
               return one.si_code > 0 && (one.si_signo == SIGTRAP || one.si_signo == SIGSEGV ||
                                          one.si_signo == SIGBUS || one.si_signo == SIGFPE);
           });
}

} // namespace stopline::seek
