#include "tracelib/preload/features/checkpoint/confinement.h"

#include "tracelib/preload/base/filter_program.h"
#include "tracelib/preload/base/pages.h"
#include "tracelib/preload/features/checkpoint/shadow_affinity.h"
#include "tracelib/preload/features/checkpoint/unlogged_files.h"
#include "tracelib/preload/features/files/past.h"
#include "tracelib/preload/features/inputs/descriptors.h"
#include "tracelib/preload/features/inputs/logged_descriptors.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/rank/process/signals.h"

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <fcntl.h>
#include <sched.h>
#include <string_view>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <tuple>
#include <utility>

namespace stopline::preload {

bool forEachSharedMapping(Call<std::uint64_t, std::uint64_t> visit) {
    bool done = true;
    const bool listed = forEachMapping([&](const MappedRange& mapping, std::string_view) {
        if (mapping.writable && mapping.shared) {
            done = visit(mapping.range.begin, mapping.range.end()) >= 0 && done;
        }
        return 0;
    });
    return listed && done;
}

namespace {

constinit Pool<AddressRange, 64> droppedMemory;
constinit std::size_t droppedCount = 0;
constinit Pool<AddressRange, 64> unreadableMemory;
constinit std::size_t unreadableCount = 0;
constinit bool hasFilter = false; ///< a fork inherits it
constinit std::optional<rlimit> programsCoreLimit;
__thread LoaderInput* loaderInput __attribute__((tls_model("initial-exec")));

/// The library reads its own logs through such mappings, and JIT compilers run their code in them.
bool changesUnderReader(const MappedRange& mapping, std::string_view path) {
    return isSharedMemory(path) && (mapping.protection & PROT_EXEC) == 0 && !liesAside(mapping.range.begin) &&
           path.find("stopline") == std::string_view::npos;
}

constexpr std::string_view kUnreadablePath = "/memfd:stopline-unreadable";

/// A debugger reads zeros from protected anonymous memory, but nothing beyond the end of a file.
bool makeUnreadable(AddressRange range) {
    const long empty = kernel(SYS_memfd_create, "stopline-unreadable", MFD_CLOEXEC);
    const long address = kernel(SYS_mmap, range.begin, range.bytes, PROT_NONE,
                                MAP_FIXED | MAP_PRIVATE | MAP_NORESERVE | (empty < 0 ? MAP_ANONYMOUS : 0),
                                empty < 0 ? -1 : empty, 0);
    kernel(SYS_close, empty);
    return address >= 0;
}

} // namespace

void noteUnreadableMemory() {
    unreadableCount = 0;
    forEachMapping([](const MappedRange& mapping, std::string_view path) {
        if (path.starts_with(kUnreadablePath) && unreadableMemory.reserve(unreadableCount + 1)) {
            unreadableMemory[unreadableCount++] = mapping.range;
        }
        return 0;
    });
}

void restoreUnreadableMemory() {
    std::ranges::for_each(std::span(unreadableMemory.data(), unreadableCount), makeUnreadable);
}

bool dropSharedMemory(const void* control, const void* past) {
    bool done = true;
    const bool listed = forEachMapping([&](const MappedRange& mapping, std::string_view path) {
        const AddressRange range = mapping.range;
        if (mapping.shared && (mapping.writable || changesUnderReader(mapping, path)) &&
            toWord(range.begin) != toWord(control) && toWord(range.begin) != toWord(past)) {
            done = done && makeUnreadable(range);
            if (droppedMemory.reserve(droppedCount + 1)) {
                droppedMemory[droppedCount++] = range;
            }
        }
        return 0;
    });
    return listed && done;
}

LoaderInput::LoaderInput(const char* path, long descriptor)
    : m_path(path), m_descriptor(descriptor), m_outer(std::exchange(loaderInput, this)) {}

LoaderInput::~LoaderInput() {
    loaderInput = m_outer;
    if (m_path != nullptr) {
        kernel(SYS_close, m_descriptor);
    }
}

std::optional<long> LoaderInput::take(const char* path) {
    if (loaderInput == nullptr || loaderInput->m_path == nullptr ||
        std::strcmp(loaderInput->m_path, path) != 0) {
        return std::nullopt;
    }
    loaderInput->m_path = nullptr;
    return loaderInput->m_descriptor;
}

bool LoaderInput::supplies(long descriptor) {
    return loaderInput != nullptr && loaderInput->m_descriptor == descriptor;
}

namespace {

/// Every writable descriptor is private, so writing needs no check.
// clang-format off
constexpr std::uint32_t kPrivateCalls[] = {
    SYS_futex, SYS_write, SYS_writev, SYS_pwrite64, SYS_pwritev, SYS_lseek, SYS_close, SYS_fstat,
    SYS_fadvise64, SYS_dup, SYS_dup2, SYS_dup3,
    SYS_pipe, SYS_pipe2, SYS_eventfd2, SYS_epoll_create1, SYS_memfd_create, SYS_getcwd, SYS_chdir, SYS_fchdir, SYS_umask,
    SYS_timerfd_create, SYS_timerfd_settime, SYS_timerfd_gettime,
    SYS_mmap, SYS_statfs, SYS_fstatfs, SYS_brk, SYS_munmap, SYS_mremap, SYS_mprotect,
    SYS_madvise, SYS_msync, SYS_mincore, SYS_mlock, SYS_munlock, SYS_mbind, SYS_get_mempolicy,
    SYS_set_mempolicy, SYS_membarrier, SYS_rt_sigreturn,
    SYS_rt_sigpending, SYS_sigaltstack, SYS_restart_syscall, SYS_sched_yield,
    SYS_sched_getparam, SYS_sched_getscheduler, SYS_sched_get_priority_min, SYS_sched_get_priority_max,
    SYS_getcpu, SYS_getpid, SYS_getppid, SYS_gettid, SYS_getuid, SYS_geteuid, SYS_getgid, SYS_getegid,
    SYS_getpriority, SYS_getgroups, SYS_getresuid, SYS_getresgid, SYS_getpgid, SYS_getsid, SYS_getitimer,
    SYS_getpgrp, SYS_uname, SYS_sysinfo, SYS_getrusage, SYS_times, SYS_getrlimit, SYS_getrandom,
    SYS_clock_gettime, SYS_clock_getres, SYS_gettimeofday, SYS_time, SYS_set_robust_list,
    SYS_set_tid_address, SYS_rseq, SYS_arch_prctl, SYS_prctl, SYS_exit, SYS_exit_group};
/// These succeed without an effect.
constexpr std::uint32_t kIgnoredCalls[] = {
    SYS_flock, SYS_sync, SYS_fsync, SYS_fdatasync, SYS_sync_file_range, SYS_readahead, SYS_fchown, SYS_fchmod,
    SYS_setpriority, SYS_alarm, SYS_setitimer, SYS_timer_create,
    SYS_timer_settime, SYS_timer_delete, SYS_mlockall, SYS_munlockall};

/// One with a path changes that file, and succeeds without an effect. The others fail.
struct NamedCall {
    long number;
    const char* name;
    int pathArgument = -1;
};
constexpr NamedCall kNamedCalls[] = {
    {SYS_unlink, "unlink", 0}, {SYS_unlinkat, "unlink", 1}, {SYS_rename, "rename", 0}, {SYS_renameat, "rename", 1},
    {SYS_renameat2, "rename", 1}, {SYS_link, "link", 1}, {SYS_linkat, "link", 3}, {SYS_symlink, "symlink", 1},
    {SYS_symlinkat, "symlink", 2}, {SYS_mkdir, "mkdir", 0}, {SYS_mkdirat, "mkdir", 1}, {SYS_mknod, "mknod", 0},
    {SYS_mknodat, "mknod", 1}, {SYS_rmdir, "rmdir", 0}, {SYS_chmod, "chmod", 0}, {SYS_fchmodat, "chmod", 1},
    {SYS_utimensat, "utimensat", 1}, {SYS_truncate, "truncate", 0},
    {SYS_shmget, "shmget"}, {SYS_shmat, "shmat"}, {SYS_shmctl, "shmctl"}, {SYS_shmdt, "shmdt"},
    {SYS_semget, "semget"}, {SYS_semop, "semop"}, {SYS_semtimedop, "semop"}, {SYS_semctl, "semctl"},
    {SYS_msgget, "msgget"}, {SYS_msgsnd, "msgsnd"}, {SYS_msgrcv, "msgrcv"}, {SYS_msgctl, "msgctl"},
    {SYS_mq_open, "mq_open"}, {SYS_mq_unlink, "mq_unlink"}, {SYS_mq_timedsend, "mq_send"},
    {SYS_mq_timedreceive, "mq_receive"}, {SYS_perf_event_open, "perf_event_open"},
    {SYS_inotify_init1, "inotify_init"}, {SYS_epoll_ctl, "epoll_ctl"}, {SYS_timer_gettime, "timer_gettime"}};
// clang-format on

/// TCGETS2, with which glibc asks for a terminal since 2.42. The header of its structure conflicts with
/// libc's.
constexpr std::uint32_t kGetTerminal2 = _IOR('T', 0x2A, char[44]);
/// Requests of ioctl that change nothing outside the process.
constexpr std::uint32_t kPrivateRequests[] = {TCGETS, kGetTerminal2, TIOCGWINSZ, FIOCLEX, FIONCLEX};

constinit UnloggedFiles unloggedFiles;

/// A file that is opened for writing can be read until it is written.
long openWithoutEffect(int directory, long path, int flags) {
    const bool reads = (flags & O_ACCMODE) != O_WRONLY && (flags & (O_TRUNC | O_EXCL | O_DIRECTORY)) == 0;
    const long descriptor = kernel(SYS_openat, directory, path, reads ? O_RDONLY | O_NONBLOCK : O_PATH);
    if (descriptor < 0 ? (flags & O_CREAT) == 0 : reads) {
        return descriptor;
    }
    kernel(SYS_close, descriptor);
    return openDisconnected();
}

class TrappedCall {
  public:
    TrappedCall(const siginfo_t& info, void* context)
        : m_number(info.si_syscall), m_code(info.si_call_addr), m_mask(maskAfterHandler(context)),
          m_words(machine::systemCallArguments(context)) {}

    long emulate() {
        switch (m_number) {
        case SYS_rt_sigaction:
            return rank.signals.setAction(integer(0), fromWord<const SignalAction*>(m_words[1]),
                                          fromWord<SignalAction*>(m_words[2]));
        case SYS_rt_sigprocmask:
            return rank.signals.changeMask(integer(0), fromWord<const SignalMask*>(m_words[1]),
                                           fromWord<SignalMask*>(m_words[2]), m_mask);
        case SYS_read:
        case SYS_readv:
        case SYS_pread64:
        case SYS_preadv:
        case SYS_getdents64:
            return read();
        case SYS_ftruncate:
        case SYS_fallocate:
            std::ignore = perform(); // it works only on memory files, since no other is open for writing
            return 0;
        case SYS_wait4:
            return thread.inInput ? -ECHILD : refuse(); // pclose
        case SYS_fcntl:
            return integer(1) <= F_GETLK || integer(1) == F_DUPFD_CLOEXEC ? perform() : 0; // takes no locks
        case SYS_ioctl:
            return std::ranges::count(kPrivateRequests, std::uint32_t(integer(1))) != 0 ? perform()
                                                                                        : omit(ENOTTY);
        case SYS_sched_setaffinity: // libomp visits each processor to learn the topology
            return integer(0) == 0 ? perform() : 0;
        case SYS_sched_getaffinity: // libc names a thread by its live id, also in pthread_getattr_np
            m_words[0] = rank.programThreads.currentId(integer(0));
            return processors();
        case SYS_prlimit64:
            if (integer(0) != 0) {
                return refuse();
            }
            return integer(1) == RLIMIT_CORE ? coreLimit() : perform();
        case SYS_select:
        case SYS_pselect6:
            return integer(0) == 0 ? sleep() : awaitOutside();
        case SYS_poll:
            return m_words[1] == 0 ? sleep() : awaitOutside();
        case SYS_ppoll: // without a time limit, it is the pause() of newer processors
            return m_words[1] == 0 && m_words[2] != 0 ? sleep() : awaitOutside();
        case SYS_epoll_wait:
        case SYS_epoll_pwait:
        case SYS_accept:
        case SYS_accept4:
        case SYS_recvfrom:
        case SYS_recvmsg:
        case SYS_pause:
            return awaitOutside();
        case SYS_rt_sigtimedwait:
        case SYS_rt_sigsuspend: // the process may have sent the signal itself
            return !isMainThread() || hasPendingSignal() ? perform() : refuse();
        case SYS_nanosleep:
        case SYS_clock_nanosleep:
            return sleep();
        case SYS_kill:
        case SYS_tgkill:
            if (m_number == SYS_kill && integer(1) == 0) {
                return perform();
            }
            if (integer(0) != rank.pid && integer(0) != kernel(SYS_getpid)) {
                return refuse();
            }
            m_words[0] = kernel(SYS_getpid);
            if (m_number == SYS_tgkill && integer(2) == SIGABRT) {
                // It then arrives when this handler has returned, so abort() has the stack that it had live.
                const SignalMask delayed = SignalMask{1} << (SIGABRT - 1);
                kernel(SYS_rt_sigprocmask, SIG_BLOCK, &delayed, 0, sizeof delayed);
            }
            if (m_number == SYS_tgkill) {
                m_words[1] = rank.programThreads.currentId(integer(1));
            }
            return perform();
        case SYS_open:
            return open(AT_FDCWD, 0);
        case SYS_openat:
            return open(integer(0), 1);
        case SYS_stat:
        case SYS_lstat:
        case SYS_access:
        case SYS_readlink:
        case SYS_getxattr:
        case SYS_lgetxattr:
            return lookUp(AT_FDCWD, 0);
        case SYS_newfstatat:
        case SYS_statx:
        case SYS_faccessat:
        case SYS_faccessat2:
        case SYS_readlinkat:
            return lookUp(integer(0), 1);
        case SYS_clone:
        case SYS_fork:
        case SYS_vfork:
        case SYS_execve:
            return refuse("starts another program");
        default:
            return other();
        }
    }

  private:
    [[nodiscard]] int integer(int i) const { return static_cast<int>(m_words[i]); }
    [[nodiscard]] long perform() const {
        return kernel(m_number, m_words[0], m_words[1], m_words[2], m_words[3], m_words[4], m_words[5]);
    }
    [[nodiscard]] long lookUp(int directory, int pathArgument) const {
        unloggedFiles.noteLookUp(directory, fromWord<const char*>(m_words[pathArgument]), m_code);
        return perform();
    }
    [[nodiscard]] long open(int directory, int pathArgument) const {
        const auto* path = fromWord<const char*>(m_words[pathArgument]);
        const int flags = integer(pathArgument + 1);
        if ((flags & (O_ACCMODE | O_CREAT | O_TRUNC)) != 0) {
            UnloggedFiles::noteChange("open", path);
            return openWithoutEffect(directory, toWord(path), flags);
        }
        const std::optional<long> given =
            flags == (O_RDONLY | O_CLOEXEC) ? LoaderInput::take(path) : std::nullopt;
        return given ? *given : lookUp(directory, pathArgument);
    }
    /// The process itself keeps the limit of 0.
    [[nodiscard]] long coreLimit() const {
        const rlimit before = programsCoreLimit.value_or(rlimit{});
        if (m_words[2] != 0) {
            const rlimit wanted = *fromWord<const rlimit*>(m_words[2]);
            if (wanted.rlim_cur > wanted.rlim_max) {
                return -EINVAL;
            }
            if (wanted.rlim_max > before.rlim_max && kernel(SYS_geteuid) != 0) {
                return -EPERM;
            }
            programsCoreLimit = wanted;
        }
        if (m_words[3] != 0) {
            *fromWord<rlimit*>(m_words[3]) = before;
        }
        return 0;
    }
    [[nodiscard]] long other() const {
        const auto* known = std::ranges::find(kNamedCalls, m_number, &NamedCall::number);
        if (known == std::end(kNamedCalls)) {
            return omit(ENOSYS);
        }
        if (known->pathArgument < 0) {
            dataLog.replayer.noteDifference("calls %s, which fails in a replay", known->name);
            return -ENOSYS;
        }
        UnloggedFiles::noteChange(known->name, fromWord<const char*>(m_words[known->pathArgument]));
        return rank.owner ? 0 : -EPERM; // a copy that evaluates an expression is told the truth
    }
    [[nodiscard]] long processors() const {
        const long bytes = perform();
        if (bytes > 0) {
            showRanksProcessors(fromWord<void*>(m_words[2]), static_cast<std::size_t>(bytes));
        }
        return bytes;
    }
    [[nodiscard]] long read() const {
        if (!isDisconnected(integer(0))) {
            if (!LoaderInput::supplies(integer(0))) {
                unloggedFiles.noteRead(integer(0), m_code);
            }
            return perform();
        }
        if (!isMainThread() && m_number == SYS_read &&
            loggedDescriptors.kindOf(integer(0)) != LoggedDescriptors::Kind::File) {
            return awaitOutside();
        }
        dataLog.replayer.end(trace::PastEnd::Failed, "reads %s, which is not in the data log",
                             integer(0) == 0 ? "standard input" : "from a descriptor");
    }
    /// Clock readings come from the log, so sleeping would only delay the arrival.
    [[nodiscard]] long sleep() const {
        const bool skips = &thread == dataLog.owner && !dataLog.replayer.isInteractive();
        const long result = performSleep(skips ? SYS_getpid : m_number);
        return skips ? 0 : result;
    }
    /// A pause usually stops here. A replay that skips the sleep must pass the same address to return to it.
    [[nodiscard, gnu::noinline]] long performSleep(long number) const {
        asm("" : "+r"(number));
        return kernel(number, m_words[0], m_words[1], m_words[2], m_words[3]);
    }
    /// A helper thread that waits for the outside just goes on waiting.
    [[nodiscard]] long awaitOutside() const {
        while (!isMainThread()) {
            kernel(SYS_ppoll);
        }
        return refuse();
    }
    static bool hasPendingSignal() {
        SignalMask pending = 0;
        kernel(SYS_rt_sigpending, &pending, sizeof pending);
        return pending != 0;
    }
    /// Programs often cope with the failure of a call that they make without libc, and so does libc itself.
    [[nodiscard]] long omit(int error) const {
        dataLog.replayer.noteDifference("makes system call %ld, which fails in a replay", m_number);
        return -error;
    }
    [[nodiscard]] long refuse(const char* action = "acts outside its process") const {
        dataLog.replayer.end(trace::PastEnd::Failed, "%s (system call %ld), which a replay must not repeat",
                             action, m_number);
    }

    long m_number;
    const void* m_code;
    SignalMask& m_mask;
    machine::SystemCallArguments m_words;
};

void onTrappedCall(int number, siginfo_t* info, void* context) {
    if (info->si_code <= 0) { // sent by a process
        rank.signals.forward(number, info, context);
        return;
    }
    const int savedErrno = errno;
    machine::setSystemCallResult(context, TrappedCall(*info, context).emulate());
    errno = savedErrno;
}

void onMemoryFault(int, siginfo_t* info, void*) {
    const auto address = static_cast<std::uint64_t>(toWord(info->si_addr));
    const bool dropped = std::any_of(droppedMemory.data(), droppedMemory.data() + droppedCount,
                                     [address](AddressRange one) { return address - one.begin < one.bytes; });
    const char* reason = "got SIGSEGV in the replay";
    if (dropped) {
        reason = "uses shared memory that a checkpoint does not keep";
    } else if (info->si_code == SEGV_ACCERR) {
        reason = "accesses a protected page, and a replay does not run its handler of SIGSEGV";
    }
    dataLog.replayer.end(trace::PastEnd::Failed, "%s", reason);
}

} // namespace

void forbidCoreDumps() {
    const rlimit none{0, 0};
    rlimit before{};
    kernel(SYS_prlimit64, 0, RLIMIT_CORE, &none, &before);
    programsCoreLimit = programsCoreLimit.value_or(before);
}

void forgetFilters() {
    hasFilter = false;
}

bool confineProcess(std::int64_t forkedNs) {
    if (hasFilter) {
        return true;
    }
    unloggedFiles.start(forkedNs);
    if (!rank.signals.isReserved(SIGSYS)) {
        rank.signals.reserve(SIGSYS, onTrappedCall, false);
        rank.signals.reserve(SIGSEGV, onMemoryFault, false);
    }

    static_assert(2 * (std::size(kPrivateCalls) + std::size(kIgnoredCalls)) + 32 <=
                  FilterProgram::kMostInstructions);
    FilterProgram filter;
    filter.load(offsetof(seccomp_data, arch));
    filter.answerIf(machine::kForeignAuditArch, SECCOMP_RET_KILL_PROCESS);
    filter.allowFrom(stoplineSystemCallReturn);
    filter.load(offsetof(seccomp_data, nr));
    for (const std::uint32_t call : kPrivateCalls) {
        filter.answerIf(call, SECCOMP_RET_ALLOW);
    }
    for (const std::uint32_t call : kIgnoredCalls) {
        filter.answerIf(call, SECCOMP_RET_ERRNO);
    }
    filter.answerIf(SYS_clone3, SECCOMP_RET_ERRNO | ENOSYS); // libc then uses clone, whose flags are visible
    filter.decideByFlags(SYS_clone, 0, CLONE_THREAD, true);
    filter.decideByFlags(SYS_newfstatat, 3, AT_EMPTY_PATH, true); // fstat
    filter.answer(SECCOMP_RET_TRAP);
    hasFilter = filter.install();
    return hasFilter;
}

} // namespace stopline::preload
