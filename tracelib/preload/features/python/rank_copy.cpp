#include "tracelib/preload/features/python/rank_copy.h"

#include "tracelib/preload/base/aside.h"
#include "tracelib/preload/base/filter_program.h"
#include "tracelib/preload/base/imports.h"
#include "tracelib/preload/base/own_lookup.h"
#include "tracelib/preload/features/checkpoint/confinement.h"
#include "tracelib/preload/features/python/script_start.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"
#include "tracelib/preload/rank/process/signals.h"
#include "tracelib/preload/rank/python/python_api.h"

#include <csignal>
#include <cstdio>
#include <dlfcn.h>
#include <fcntl.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <utility>

namespace stopline::preload {

namespace {

constexpr int kCopySeconds = 20;
enum CopyExit : std::uint8_t { kDone, kUnconfined, kCallsMpi, kLacksCommunicator, kExits };

/// The copy has closed the rank's descriptors, so it can read only the files that it opens itself.
// clang-format off
constexpr std::uint32_t kHarmlessCalls[] = {
    SYS_futex, SYS_read, SYS_pread64, SYS_getdents64, SYS_lseek, SYS_close, SYS_fstat, SYS_stat, SYS_lstat,
    SYS_newfstatat, SYS_statx, SYS_access, SYS_readlink, SYS_getcwd, SYS_fcntl, SYS_brk, SYS_mmap, SYS_munmap,
    SYS_mremap, SYS_mprotect, SYS_madvise, SYS_rt_sigreturn, SYS_rt_sigprocmask, SYS_sched_yield, SYS_sched_getaffinity,
    SYS_getpid, SYS_gettid, SYS_getuid, SYS_uname, SYS_getrandom, SYS_clock_gettime, SYS_exit_group};
// clang-format on

/// gdb's breakpoints are in the copy too. Dropping a page brings back the code from its file.
void removeBreakpoint(int, siginfo_t*, void* context) {
    const Word pageBytes = toWord(machine::pageBytes());
    const Word address = machine::rewindBreakpoint(context);
    kernel(SYS_madvise, address / pageBytes * pageBytes, pageBytes, MADV_DONTNEED);
    if (*fromWord<const volatile machine::Opcode*>(address) == machine::kBreakpointOpcode) {
        kernel(SYS_exit_group, kExits);
    }
}

bool confineCopy(const void* reply) {
    const rlimit noCore{0, 0};
    kernel(SYS_prlimit64, 0, RLIMIT_CORE, &noCore, 0);
    kernel(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
    std::uint64_t blocked = UINT64_MAX;
    for (const int number : {SIGALRM, SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGTRAP, SIGABRT, SIGSYS}) {
        const SignalAction action =
            number != SIGTRAP
                ? SignalAction{}
                : SignalAction{reinterpret_cast<void*>(removeBreakpoint), SA_SIGINFO | machine::kHasRestorer,
                               reinterpret_cast<void*>(stoplineSignalReturn), 0};
        if (number != SIGSYS || !rank.replays()) { // the filter of a past process needs its handler
            kernel(SYS_rt_sigaction, number, &action, 0, sizeof blocked);
        }
        blocked &= ~(std::uint64_t{1} << (number - 1));
    }
    kernel(SYS_rt_sigprocmask, SIG_SETMASK, &blocked, 0, sizeof blocked);
    const itimerval limit{{}, {kCopySeconds, 0}};
    kernel(SYS_setitimer, ITIMER_REAL, &limit);
    {
        NumberedEntries descriptors("/proc/self/fd");
        for (int one = 0; (one = descriptors.next()) >= 0;) {
            if (one != descriptors.descriptor()) {
                kernel(SYS_close, one);
            }
        }
    }
    const bool isPrivate = forEachSharedMapping([reply](std::uint64_t begin, std::uint64_t end) {
        return toWord(begin) == toWord(reply) ? 0 : kernel(SYS_mprotect, begin, end - begin, PROT_READ);
    });
    FilterProgram filter;
    filter.load(offsetof(seccomp_data, nr));
    for (const std::uint32_t call : kHarmlessCalls) {
        filter.answerIf(call, SECCOMP_RET_ALLOW);
    }
    filter.decideByFlags(SYS_openat, 2, O_ACCMODE | O_CREAT | O_TRUNC, false);
    filter.answer(SECCOMP_RET_ERRNO | EPERM);
    return isPrivate && filter.install();
}

int succeedAtOnce() {
    return 0;
}

constinit bool copyAwaitedThread = false;

int skipWaitForThread() {
    copyAwaitedThread = true;
    return 0;
}

/// The interpreter waits here for its lock, whose holder does not exist in the copy. The lock's flag lies
/// before its condition variable.
int takeOverLock(char* condition) {
    constexpr int kFlagDistance = 16;
    std::memset(condition - kFlagDistance, 0, sizeof(int));
    return 0;
}

void* withoutOtherThreads(std::string_view name) {
    if (name == "pthread_cond_timedwait") {
        return reinterpret_cast<void*>(takeOverLock);
    }
    if (name == "pthread_cond_wait") {
        return reinterpret_cast<void*>(skipWaitForThread);
    }
    const bool synchronises =
        name == "pthread_cond_signal" || name == "pthread_mutex_lock" || name == "pthread_mutex_unlock";
    return synchronises ? reinterpret_cast<void*>(succeedAtOnce) : nullptr;
}

void refuseMpiCall() {
    kernel(SYS_exit_group, kCallsMpi);
}

/// A past process has no objects for the communicators that were made after its checkpoint.
template <auto Function>
int askCommunicator(MPI_Comm comm, int* answer) {
    if (rank.replays() && comm != mpi.predefined.world) {
        kernel(SYS_exit_group, kLacksCommunicator);
    }
    return (mpi.real.*Function)(comm, answer);
}

void* withoutCommunication(std::string_view name) {
    using Real = decltype(mpi.real);
    // mpi4py asks the last two when it wraps another package's communicator.
    const std::pair<std::string_view, int (*)(MPI_Comm, int*)> questions[] = {
        {"MPI_Comm_rank", askCommunicator<&Real::Comm_rank>},
        {"MPI_Comm_size", askCommunicator<&Real::Comm_size>},
        {"MPI_Comm_test_inter", askCommunicator<&Real::Comm_test_inter>},
        {"MPI_Topo_test", askCommunicator<&Real::Topo_test>}};
    for (const auto& [question, function] : questions) {
        if (name == question) {
            return reinterpret_cast<void*>(function);
        }
    }
    const bool isLocal = name == "MPI_Initialized" || name == "MPI_Finalized" ||
                         name.starts_with("MPI_Get_count") || name.starts_with("MPI_Error_");
    // Some constants are variables, and have upper-case names.
    const bool isFunction = name.starts_with("MPI_") && name.back() >= 'a';
    return isFunction && !isLocal ? reinterpret_cast<void*>(refuseMpiCall) : nullptr;
}

/// The workers of a thread pool do not exist in the copy.
void useOneThread(const char* library) {
    void* const handle = ownHandle(library, RTLD_LAZY | RTLD_NOLOAD);
    for (const char* name : {"openblas_set_num_threads", "openblas_set_num_threads64_", "omp_set_num_threads",
                             "scipy_openblas_set_num_threads", "scipy_openblas_set_num_threads64_"}) {
        if (void* function = handle != nullptr ? ownSymbol(handle, name) : nullptr) {
            reinterpret_cast<void (*)(int)>(function)(1);
        }
    }
}

void adaptLibraries() {
    redirectImports(moduleAt(python.codeBegin), withoutOtherThreads);
    forEachModule([](const LoadedModule& module) {
        if (isMpi4py(module)) {
            redirectImports(module, withoutCommunication);
        } else if (std::strstr(module.path, "blas") != nullptr ||
                   std::strstr(module.path, "omp.so") != nullptr) {
            useOneThread(module.path);
        }
        return 0;
    });
}

const char* failureOfCopy(int status) {
    if (WIFEXITED(status)) {
        switch (WEXITSTATUS(status)) {
        case kUnconfined:
            return "Python values are read in a confined copy of the rank, but seccomp filters are "
                   "unavailable.";
        case kCallsMpi:
            return "An expression cannot call MPI, except for a communicator's rank and size.";
        case kLacksCommunicator:
            return "In the past, an expression can get the rank and size only of COMM_WORLD.";
        default:
            return "The expression exits the program.";
        }
    }
    switch (WTERMSIG(status)) {
    case SIGALRM:
        return "The evaluation took more than 20 seconds. It may be waiting for another thread.";
    case SIGSYS:
        return "An expression cannot write files.";
    default:
        return "The evaluation crashed in a copy of the rank, which cannot write shared memory. "
               "Nor can it communicate, as a parallel norm does. After a pause, step to a line first.";
    }
}

void copyText(const char* text, std::span<char> reply) {
    std::snprintf(reply.data(), reply.size(), "%s", text);
}

} // namespace

bool hasCopyAwaitedThread() {
    return copyAwaitedThread;
}

bool runInCopy(Call<std::span<char>> work, std::span<char> reply) {
    if (!rank.replays() && rank.forkSafety.hazard() == trace::ForkHazard::PinnedMemory) {
        copyText("Python values are read in a copy of the rank, but it has registered memory for RDMA and "
                 "cannot fork. Go back to a past place first.",
                 reply);
        return false;
    }
    if (rank.gpu.forbidsFork()) {
        copyText("Python values are read in a copy of the rank, but it uses a GPU and must not fork.", reply);
        return false;
    }
    const long shared = kernel(SYS_mmap, asideAddress(reply.size()), reply.size(), PROT_READ | PROT_WRITE,
                               MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    // Neither gdb nor the program hears of a child that is untraced and has no exit signal.
    const long child = shared < 0 ? shared : kernel(SYS_clone, CLONE_UNTRACED);
    if (child == 0) {
        const LibraryScope scope;
        rank.owner = false;
        endScriptStart();
        rank.recording.store(false);
        if (!confineCopy(fromWord<void*>(shared))) {
            kernel(SYS_exit_group, kUnconfined);
        }
        adaptLibraries();
        const PythonScope interpreter;
        if (python.disableCollector != nullptr) {
            python.disableCollector();
        }
        work({fromWord<char*>(shared), reply.size()});
        kernel(SYS_exit_group, kDone);
    }
    int status = 0;
    while (child > 0 && kernel(SYS_wait4, child, &status, __WALL, 0) == -EINTR) {
    }
    const bool done = child > 0 && status == 0;
    if (done) {
        copyText(fromWord<const char*>(shared), reply);
    } else if (child > 0) {
        copyText(failureOfCopy(status), reply);
    } else {
        copyText("Python values are read in a copy of the rank, but there is no memory or process for it.",
                 reply);
    }
    kernel(SYS_munmap, shared, reply.size());
    return done;
}

} // namespace stopline::preload
