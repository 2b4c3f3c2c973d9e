#include "tracelib/preload/checkpoint/confinement.h"

#include "tracelib/preload/checkpoint/descriptors.h"
#include "tracelib/preload/checkpoint/replay_layer.h"
#include "tracelib/preload/checkpoint/signals.h"
#include "tracelib/preload/inputs/values_impl.h"

#include <bit>
#include <climits>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/fs.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <string_view>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <ucontext.h>

namespace stopline::preload {

bool dropSharedMemory(const void* control, const void* past) {
    const long maps = kernel(SYS_openat, AT_FDCWD, "/proc/self/maps", O_RDONLY);
    bool done = maps >= 0;
    char buffer[4096];
    char line[48] = {}; // "begin-end rwxs"
    std::size_t used = 0;
    for (long size = 0; (size = kernel(SYS_read, maps, buffer, sizeof buffer)) > 0;) {
        for (const char c : std::span(buffer, static_cast<std::size_t>(size))) {
            if (c != '\n') {
                line[used] = c;
                used += used + 2 < sizeof line ? 1 : 0;
                continue;
            }
            used = 0;
            char* rest = nullptr;
            const std::uint64_t begin = std::strtoull(line, &rest, 16);
            const std::uint64_t end = std::strtoull(rest + 1, &rest, 16);
            if (rest[2] == 'w' && rest[4] == 's' && toWord(begin) != toWord(control) &&
                toWord(begin) != toWord(past)) {
                done = kernel(SYS_mmap, begin, end - begin, PROT_NONE,
                              MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0) >= 0 &&
                       done;
            }
        }
    }
    kernel(SYS_close, maps);
    return done;
}

#ifdef __x86_64__

namespace {

/// Every writable descriptor is private, so writing needs no check.
// clang-format off
constexpr std::uint32_t kPrivateCalls[] = {
    SYS_futex, SYS_write, SYS_writev, SYS_pwrite64, SYS_pwritev, SYS_lseek, SYS_close, SYS_fstat,
    SYS_ftruncate, SYS_fallocate, SYS_fsync, SYS_fdatasync, SYS_fadvise64, SYS_dup, SYS_dup2, SYS_dup3,
    SYS_getdents64, SYS_pipe, SYS_pipe2, SYS_memfd_create, SYS_getcwd, SYS_chdir, SYS_fchdir, SYS_umask,
    SYS_readlink, SYS_readlinkat, SYS_statfs, SYS_fstatfs, SYS_brk, SYS_munmap, SYS_mremap, SYS_mprotect,
    SYS_madvise, SYS_msync, SYS_mincore, SYS_mlock, SYS_munlock, SYS_mbind, SYS_get_mempolicy,
    SYS_set_mempolicy, SYS_membarrier, SYS_rt_sigreturn,
    SYS_rt_sigpending, SYS_sigaltstack, SYS_restart_syscall, SYS_sched_yield, SYS_sched_getaffinity,
    SYS_sched_getparam, SYS_sched_getscheduler, SYS_sched_get_priority_min, SYS_sched_get_priority_max,
    SYS_getcpu, SYS_getpid, SYS_getppid, SYS_gettid, SYS_getuid, SYS_geteuid, SYS_getgid, SYS_getegid,
    SYS_getpgrp, SYS_uname, SYS_sysinfo, SYS_getrusage, SYS_times, SYS_getrlimit, SYS_getrandom,
    SYS_clock_gettime, SYS_clock_getres, SYS_gettimeofday, SYS_time, SYS_set_robust_list,
    SYS_set_tid_address, SYS_rseq, SYS_arch_prctl, SYS_prctl, SYS_exit, SYS_exit_group};
// clang-format on
constexpr std::uint32_t kFileCalls[] = {
    SYS_mmap,   SYS_stat,      SYS_lstat,           SYS_newfstatat, SYS_statx,
    SYS_access, SYS_faccessat, SYS_faccessat2,      SYS_fchmod,     SYS_pread64,
    SYS_preadv, SYS_sendfile,  SYS_copy_file_range, SYS_getxattr,   SYS_lgetxattr};
/// These succeed without an effect.
constexpr std::uint32_t kIgnoredCalls[] = {
    SYS_flock,     SYS_sync,         SYS_sched_setaffinity, SYS_alarm,        SYS_fchown,
    SYS_setitimer, SYS_timer_create, SYS_timer_settime,     SYS_timer_delete, SYS_setpriority};

/// The argument of a system call that names a file which it changes.
struct ChangedPath {
    long call;
    int argument;
    bool relative; ///< to the descriptor in the argument before
};
constexpr ChangedPath kChangedPaths[] = {
    {SYS_open, 0, false},     {SYS_openat, 1, true},    {SYS_creat, 0, false},    {SYS_unlink, 0, false},
    {SYS_unlinkat, 1, true},  {SYS_rename, 0, false},   {SYS_rename, 1, false},   {SYS_renameat, 1, true},
    {SYS_renameat, 3, true},  {SYS_renameat2, 1, true}, {SYS_renameat2, 3, true}, {SYS_link, 1, false},
    {SYS_linkat, 3, true},    {SYS_symlink, 1, false},  {SYS_symlinkat, 2, true}, {SYS_mkdir, 0, false},
    {SYS_mkdirat, 1, true},   {SYS_rmdir, 0, false},    {SYS_chmod, 0, false},    {SYS_fchmodat, 1, true},
    {SYS_utimensat, 1, true}, {SYS_truncate, 0, false}};

constinit const char* privateDirectory = nullptr;

bool isPrivatePath(int directory, std::string_view path) {
    char base[PATH_MAX] = {};
    if (path.find("../") != std::string_view::npos) {
        return false;
    }
    if (!path.starts_with('/')) {
        char link[32] = "/proc/self/cwd";
        if (directory != AT_FDCWD) {
            std::snprintf(link, sizeof link, "/proc/self/fd/%d", directory);
        }
        kernel(SYS_readlinkat, AT_FDCWD, link, base, sizeof base - 1);
        path = base;
    }
    return path.starts_with(privateDirectory) || path.starts_with("/proc/self/") || path == "/dev/null" ||
           path == "/dev/stdout" || path == "/dev/stderr";
}

class TrappedCall {
  public:
    TrappedCall(long number, const greg_t* registers, SignalMask& mask)
        : m_number(number), m_mask(mask), m_words{registers[REG_RDI], registers[REG_RSI], registers[REG_RDX],
                                                  registers[REG_R10], registers[REG_R8],  registers[REG_R9]} {
    }

    long emulate() {
        switch (m_number) {
        case SYS_rt_sigaction:
            return programSignals.setAction(integer(0), fromWord<const SignalAction*>(m_words[1]),
                                            fromWord<SignalAction*>(m_words[2]));
        case SYS_rt_sigprocmask:
            return programSignals.changeMask(integer(0), fromWord<const SignalMask*>(m_words[1]),
                                             fromWord<SignalMask*>(m_words[2]), m_mask);
        case SYS_read:
        case SYS_readv:
            if (isDisconnected(integer(0))) {
                replayLayer.replayer().end(trace::PastEnd::Failed, "reads %s, which is not in the data log",
                                           integer(0) == 0 ? "standard input" : "a pipe or a socket");
            }
            return perform();
        case SYS_fcntl:
            return integer(1) <= F_GETLK || integer(1) == F_DUPFD_CLOEXEC ? perform() : 0; // takes no locks
        case SYS_ioctl:
            return integer(1) == TCGETS || integer(1) == TIOCGWINSZ || integer(1) == FIOCLEX ||
                           integer(1) == FICLONE
                       ? perform()
                       : refuse();
        case SYS_prlimit64:
            return integer(0) == 0 ? perform() : refuse();
        case SYS_select:
        case SYS_pselect6:
            return integer(0) == 0 ? sleep() : awaitOutside();
        case SYS_poll:
        case SYS_ppoll:
            return m_words[1] == 0 ? sleep() : awaitOutside();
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
            if (m_number == SYS_tgkill) {
                m_words[1] = replayLayer.threads().currentId(integer(1));
            }
            return perform();
        case SYS_openat:
            if ((integer(2) & O_CREAT) == 0 &&
                kernel(SYS_faccessat, m_words[0], m_words[1], F_OK) == -ENOENT) {
                return -ENOENT; // Fortran asks for write access when it probes for a file
            }
            return (integer(2) & O_TMPFILE) == O_TMPFILE ? perform() : changeFile();
        default:
            return changeFile();
        }
    }

  private:
    [[nodiscard]] int integer(int i) const { return static_cast<int>(m_words[i]); }
    [[nodiscard]] long perform() const {
        return kernel(m_number, m_words[0], m_words[1], m_words[2], m_words[3], m_words[4], m_words[5]);
    }
    [[nodiscard]] long changeFile() const {
        bool known = false;
        for (const ChangedPath& changed : kChangedPaths) {
            if (changed.call != m_number) {
                continue;
            }
            known = true;
            const Word word = m_words[changed.argument];
            const char* path = word != 0 ? std::bit_cast<const char*>(word) : "";
            if (word != 0 && *path == '\0') {
                return -ENOENT;
            }
            if (!isPrivatePath(changed.relative ? integer(changed.argument - 1) : AT_FDCWD, path)) {
                replayLayer.replayer().end(trace::PastEnd::Failed, "changes %s, which has no private copy",
                                           path);
            }
        }
        return known ? perform() : refuse();
    }
    /// Clock readings come from the log, so sleeping would only delay the arrival.
    [[nodiscard]] long sleep() const { return replayLayer.skipsSleep() ? 0 : perform(); }
    /// A helper thread that waits for the outside just goes on waiting.
    [[nodiscard]] long awaitOutside() const {
        while (!isMainThread()) {
            kernel(SYS_pause);
        }
        return refuse();
    }
    static bool hasPendingSignal() {
        SignalMask pending = 0;
        kernel(SYS_rt_sigpending, &pending, sizeof pending);
        return pending != 0;
    }
    [[nodiscard]] long refuse() const {
        const bool starts =
            m_number == SYS_clone || m_number == SYS_fork || m_number == SYS_vfork || m_number == SYS_execve;
        replayLayer.replayer().end(trace::PastEnd::Failed,
                                   "%s (system call %ld), which a replay must not repeat",
                                   starts ? "starts another program" : "acts outside its process", m_number);
    }

    long m_number;
    SignalMask& m_mask;
    long m_words[6];
};

void onTrappedCall(int number, siginfo_t* info, void* context) {
    if (info->si_code <= 0) { // sent by a process
        programSignals.forward(number, info, context);
        return;
    }
    const int savedErrno = errno;
    greg_t* registers = static_cast<ucontext_t*>(context)->uc_mcontext.gregs;
    registers[REG_RAX] = TrappedCall(info->si_syscall, registers, maskAfterHandler(context)).emulate();
    errno = savedErrno;
}

void onMemoryFault(int, siginfo_t* info, void*) {
    replayLayer.replayer().end(trace::PastEnd::Failed, "%s",
                               info->si_code == SEGV_ACCERR
                                   ? "uses shared memory or protected pages, which a checkpoint does not keep"
                                   : "got SIGSEGV in the replay");
}

class FilterProgram {
  public:
    void load(std::size_t offset) {
        add({BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<std::uint32_t>(offset)});
    }
    void skipUnless(std::uint32_t value, std::uint8_t count) {
        add({BPF_JMP | BPF_JEQ | BPF_K, 0, count, value});
    }
    void answer(std::uint32_t action) { add({BPF_RET | BPF_K, 0, 0, action}); }
    void answerIf(std::uint32_t value, std::uint32_t action) {
        skipUnless(value, 1);
        answer(action);
    }
    void decideByFlags(std::uint32_t call, std::size_t argument, std::uint32_t flags, bool allowIfSet) {
        skipUnless(call, 4);
        load(offsetof(seccomp_data, args) + argument * sizeof(std::uint64_t));
        add({BPF_JMP | BPF_JSET | BPF_K, 0, 1, flags});
        answer(allowIfSet ? SECCOMP_RET_ALLOW : SECCOMP_RET_TRAP);
        answer(allowIfSet ? SECCOMP_RET_TRAP : SECCOMP_RET_ALLOW);
    }
    bool install() {
        const sock_fprog program{m_count, m_instructions};
        return kernel(SYS_prctl, PR_SET_NO_NEW_PRIVS, 1) == 0 &&
               kernel(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program) == 0;
    }

  private:
    void add(const sock_filter& instruction) { m_instructions[m_count++] = instruction; }

    sock_filter
        m_instructions[2 * (std::size(kPrivateCalls) + std::size(kFileCalls) + std::size(kIgnoredCalls)) +
                       32] = {};
    std::uint16_t m_count = 0;
};

} // namespace

bool confineProcess(const char* directory) {
    static bool confined = false; // a filter is inherited
    if (confined) {
        return true;
    }
    privateDirectory = directory;
    programSignals.reserve(SIGSYS, onTrappedCall, false);
    programSignals.reserve(SIGSEGV, onMemoryFault, false);

    const auto own = reinterpret_cast<std::uint64_t>(stoplineSystemCallReturn);
    FilterProgram filter;
    filter.load(offsetof(seccomp_data, arch));
    filter.answerIf(AUDIT_ARCH_I386, SECCOMP_RET_KILL_PROCESS);
    filter.load(offsetof(seccomp_data, instruction_pointer));
    filter.skipUnless(static_cast<std::uint32_t>(own), 3);
    filter.load(offsetof(seccomp_data, instruction_pointer) + sizeof(std::uint32_t));
    filter.answerIf(static_cast<std::uint32_t>(own >> 32), SECCOMP_RET_ALLOW);
    filter.load(offsetof(seccomp_data, nr));
    for (const std::uint32_t call : kPrivateCalls) {
        filter.answerIf(call, SECCOMP_RET_ALLOW);
    }
    for (const std::uint32_t call : kFileCalls) {
        filter.answerIf(call, SECCOMP_RET_ALLOW);
    }
    for (const std::uint32_t call : kIgnoredCalls) {
        filter.answerIf(call, SECCOMP_RET_ERRNO);
    }
    filter.answerIf(SYS_clone3, SECCOMP_RET_ERRNO | ENOSYS); // libc then uses clone, whose flags are visible
    filter.decideByFlags(SYS_clone, 0, CLONE_THREAD, true);
    filter.decideByFlags(SYS_open, 1, O_ACCMODE | O_CREAT | O_TRUNC, false);
    filter.decideByFlags(SYS_openat, 2, O_ACCMODE | O_CREAT | O_TRUNC, false);
    filter.answer(SECCOMP_RET_TRAP);
    confined = filter.install();
    return confined;
}

#else

bool confineProcess(const char*) {
    return false;
}

#endif

} // namespace stopline::preload
