// What the library shows to the process.
#include "tracelib/format/functions.h"
#include "tracelib/format/trace/recorder.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <map>
#include <set>
#include <sstream>
#include <string>

using namespace stopline::trace;

namespace {

std::string outputOf(const std::string& command) {
    std::string text;
    std::FILE* pipe = popen(command.c_str(), "r");
    if (pipe == nullptr) {
        return text;
    }
    std::array<char, 4096> buffer{};
    std::size_t bytes = 0;
    while ((bytes = std::fread(buffer.data(), 1, buffer.size(), pipe)) > 0) {
        text.append(buffer.data(), bytes);
    }
    pclose(pipe);
    return text;
}

std::string lower(std::string text) {
    for (char& c : text) {
        c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    }
    return text;
}

const std::set<std::string> kTracedNames = {
#define STOPLINE_FUNCTION(name, class_, ...) "MPI_" #name,
#include "tracelib/format/functions.def"
#ifdef STOPLINE_MPICH
#include "tracelib/format/functions_mpi4.def"
#endif
#undef STOPLINE_FUNCTION
};

#ifdef STOPLINE_MPICH
const std::set<std::string> kOfThisMpi = {"MPIR_Err_return_comm", "MPIR_Err_return_win"};
// Prefix and what follows the lower-case name in Fortran.
const std::multimap<std::string, std::string> kFortran = {{"mpi_", ""},
                                                          {"mpi_", "_"},
                                                          {"mpi_", "__"},
                                                          {"mpi_", "_f08_"},
                                                          {"mpi_", "_f08ts_"},
                                                          {"mpi_", "_f08_large_"},
                                                          {"mpi_", "_f08ts_large_"},
                                                          {"pmpi_", ""},
                                                          {"pmpi_", "_"},
                                                          {"pmpi_", "__"},
                                                          {"pmpir_", "_f08_"},
                                                          {"pmpir_", "_f08ts_"},
                                                          {"pmpir_", "_f08_large_"},
                                                          {"pmpir_", "_f08ts_large_"}};
constexpr const char* kFortranLayers = "libmpichfort.so.12";
#else
const std::set<std::string> kOfThisMpi = {
    "ompi_errhandler_invoke", "ompi_mpi_abort", "ompi_mpi_errors_are_fatal_comm_handler",
    "ompi_mpi_errors_are_fatal_win_handler", "ompi_mpi_errors_are_fatal_file_handler"};
const std::multimap<std::string, std::string> kFortran = {
    {"mpi_", ""},  {"mpi_", "_"},  {"mpi_", "__"},  {"mpi_", "_f08_"},
    {"pmpi_", ""}, {"pmpi_", "_"}, {"pmpi_", "__"}, {"pmpi_", "_f08_"}};
constexpr const char* kFortranLayers = "libmpi_mpifh.so.40 libmpi_usempif08.so.40";
#endif

std::set<std::string> definedIn(const std::string& file) {
    std::set<std::string> names;
    std::istringstream symbols(outputOf("nm -D --defined-only --extern-only " + file));
    for (std::string address, type, name; symbols >> address >> type >> name;) {
        names.insert(name);
    }
    return names;
}

/// All names of a function in Fortran.
std::set<std::string> fortranNames(const std::string& function) {
    std::set<std::string> names;
    for (const auto& [prefix, suffix] : kFortran) {
        std::string name = prefix + lower(function).substr(4) + suffix;
        names.insert(name);
        if (suffix.empty()) {
            for (char& c : name) {
                c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
            }
            names.insert(name);
        }
    }
    return names;
}

} // namespace

TEST(Exports, OnlyWhatIsDocumented) {
    std::set<std::string> allowed = {"exit", "_exit", "_Exit", "quick_exit", "clock", "clock_gettime", "getrandom",
                                     "gettimeofday", "time", "MPI_Wtime", "PMPI_Wtime", "getentropy", "arc4random",
                                     "arc4random_buf", "arc4random_uniform", "getpid", "open", "open64", "openat",
                                     "openat64", "__open_2", "__open64_2", "read", "__read_chk", "close", "fopen",
                                     "fopen64", "fdopen", "fileno", "syscall", "_ZNSt13random_device9_M_getvalEv"};
    allowed.insert({"__start_stopline_next", "__stop_stopline_next"}); // hidden, but GNU ld lists them
    allowed.insert({"__start_stopline_second", "__stop_stopline_second"});
    allowed.insert({"getrusage", "times"});
    allowed.insert({"__cxa_finalize", "dlsym", "mprotect"});
    allowed.insert({"madvise"});
    allowed.insert({"__dprintf_chk", "__vdprintf_chk", "__ppoll_chk", "__readlinkat_chk", "__getlogin_r_chk", "__ttyname_r_chk"});
    // File protection and timed waits.
    allowed.insert({
        "_ZNSt28__atomic_futex_unsigned_base19_M_futex_wait_untilEPjjbNSt6chrono8durationIlSt5ratioILl1ELl1EEEENS2_IlS3_ILl1ELl1000000000EEEE",
        "_ZNSt28__atomic_futex_unsigned_base26_M_futex_wait_until_steadyEPjjbNSt6chrono8durationIlSt5ratioILl1ELl1EEEENS2_IlS3_ILl1ELl1000000000EEEE",
        "__fxstatat", "__fxstatat64", "__lxstat", "__lxstat64", "__openat64_2", "__openat_2", "__realpath_chk",
        "__xstat", "__xstat64", "access", "aio_write", "aio_write64", "chdir", "chmod", "chown", "clock_nanosleep",
        "closedir", "cnd_timedwait", "copy_file_range", "creat", "creat64", "dprintf", "dup", "dup2", "dup3",
        "eaccess", "euidaccess", "dlopen", "execl", "execle", "execlp", "execv", "execve", "execvp", "execvpe",
        "faccessat", "fallocate", "fallocate64", "fchmodat", "fchownat",
        "fclose", "fcntl", "fcntl64", "fdopendir", "fflush", "freopen", "freopen64", "fstatat", "fstatat64",
        "ftruncate", "ftruncate64", "getcwd", "getxattr", "glob", "glob64", "lchown", "lgetxattr", "link", "linkat",
        "listxattr", "llistxattr", "lstat", "lstat64", "mkdir", "mkdirat", "mkdtemp", "mkostemp", "mkostemp64",
        "mkostemps", "mkostemps64", "mkstemp", "mkstemp64", "mkstemps", "mkstemps64", "mmap", "mmap64",
        "mtx_timedlock", "opendir", "posix_fallocate", "posix_fallocate64", "posix_spawn_file_actions_addopen",
        "pread", "pread64", "preadv", "preadv64", "pthread_cond_clockwait", "pthread_cond_timedwait",
        "pthread_mutex_clocklock", "pthread_mutex_timedlock", "pthread_rwlock_clockrdlock",
        "pthread_rwlock_clockwrlock", "pthread_rwlock_timedrdlock", "pthread_rwlock_timedwrlock",
        "pthread_timedjoin_np", "pwrite", "pwrite64", "pwritev", "pwritev2", "pwritev64", "pwritev64v2", "readdir",
        "readdir64", "readlink", "readlinkat", "readv", "realpath", "remove", "rename", "renameat", "renameat2",
        "rewinddir", "rmdir", "scandir", "scandir64", "seekdir", "sem_clockwait", "sem_timedwait", "sendfile",
        "sendfile64", "setxattr", "stat", "stat64", "statfs", "statfs64", "statvfs", "statvfs64", "statx", "symlink",
        "symlinkat", "telldir", "timespec_get", "truncate", "truncate64", "unlink", "unlinkat", "utime", "utimensat",
        "utimes", "vdprintf", "write", "writev"});
    allowed.insert({"aio_error", "aio_error64", "fchmod", "fdatasync", "fsync", "futimens", "munmap"});
    // An asynchronous write that has found the disk full.
    allowed.insert({"aio_return", "aio_return64"});
    // The timers that a pause must not fire.
    allowed.insert({"timer_create", "timer_delete", "timer_settime", "timerfd_settime", "ualarm"});
    // The separate heap of MPI.
    allowed.insert({
        "aligned_alloc", "calloc", "free", "malloc", "malloc_usable_size", "memalign", "posix_memalign",
        "pthread_create", "realloc"});
    // The checkpoint signal, and threads that sleep during a checkpoint.
    allowed.insert({
        "epoll_pwait", "epoll_wait", "nanosleep", "pause", "pthread_sigmask", "recvmsg", "sigaction", "signal",
        "sigprocmask", "sigtimedwait", "sigwait", "sigwaitinfo", "sleep", "thrd_sleep", "usleep"});
    // Logged inputs: descriptors, sockets, child processes and look-ups.
    allowed.insert({
        "__fxstat", "__fxstat64", "__getcwd_chk", "__gethostname_chk", "__poll_chk", "__pread64_chk", "__pread_chk",
        "__readlink_chk", "__recv_chk", "__recvfrom_chk", "accept", "accept4", "bind", "connect", "fchown", "flock",
        "fork", "fsetxattr", "fstat", "fstat64", "fstatfs", "fstatfs64", "fstatvfs", "fstatvfs64", "getaddrinfo",
        "getgrgid", "getgrgid_r", "getgrnam", "getgrnam_r", "gethostbyaddr", "gethostbyaddr_r", "gethostbyname",
        "gethostbyname_r", "gethostid", "gethostname", "getifaddrs", "getlogin", "getlogin_r", "getnameinfo",
        "getpeername", "getppid", "getpwnam", "getpwnam_r", "getpwuid", "getpwuid_r", "getsockname", "getsockopt",
        "ioctl", "isatty", "kill", "killpg", "sigqueue", "sched_setaffinity",
        "listen", "lockf", "lockf64", "lseek", "lseek64", "pclose", "pipe", "pipe2",
        "poll", "popen", "posix_spawn", "posix_spawnp", "ppoll", "pselect", "recv", "recvfrom", "sched_getaffinity",
        "select", "sem_open", "sem_unlink", "send", "sendmsg", "sendto",
        "setsockopt", "shm_open", "shm_unlink", "shutdown", "socket", "socketpair",
        "sysinfo", "system", "tcgetattr", "tmpfile", "tmpfile64", "ttyname_r", "uname", "vfork", "wait", "wait4",
        "waitid", "waitpid"});
    allowed.insert({"__sysv_signal", "alarm", "get_current_dir_name", "getloadavg", "sched_getcpu", "sigsuspend",
                    "sysconf", "sysv_signal"});
    allowed.insert({"getitimer", "getpgid", "getpgrp", "getpriority", "mkfifo", "mktemp", "mlockall", "nice", "sem_close",
                    "sem_getvalue", "sem_post", "setitimer", "setpriority", "tmpnam"});
    // The Fortran functions that bypass the C layer.
    for (const std::string name :
         {"attr_get", "attr_put", "keyval_create", "errhandler_create", "type_match_size", "comm_get_attr",
          "comm_set_attr", "comm_create_keyval", "type_get_attr", "type_set_attr", "type_create_keyval",
          "win_get_attr", "win_set_attr", "win_create_keyval", "comm_create_errhandler",
          "file_create_errhandler", "win_create_errhandler"}) {
        allowed.insert({"mpi_" + name + "_", "pmpi_" + name + "_", "mpi_" + name + "_f08_"});
    }
    // The order of threads. The OpenMP runtimes own their prefixes.
    allowed.insert({
        "pthread_barrier_wait", "pthread_cond_broadcast",
        "pthread_cond_signal", "pthread_cond_wait", "pthread_mutex_lock", "pthread_mutex_trylock",
        "pthread_rwlock_rdlock", "pthread_rwlock_tryrdlock", "pthread_rwlock_trywrlock", "pthread_rwlock_wrlock",
        "pthread_spin_lock", "pthread_spin_trylock", "rand", "random", "sem_trywait", "sem_wait"});
    for (const std::string& name : definedIn(STOPLINE_PRELOAD)) {
        if (name.starts_with("GOMP_") || name.starts_with("__kmpc_") || name.starts_with("omp_")) {
            allowed.insert(name);
        }
    }
    allowed.insert(kOfThisMpi.begin(), kOfThisMpi.end());
    for (const std::string& name : kTracedNames) {
        allowed.insert(name);
        allowed.insert("P" + name);
        allowed.merge(fortranNames(name));
    }
#define STOPLINE_LOCAL(result, name, ...) "MPI_" #name, "PMPI_" #name,
    allowed.insert({
#include "tracelib/format/functions/functions_handles.def"
#include "tracelib/format/functions/functions_local.def"
#include "tracelib/format/functions/functions_local_mpi4.def"
#include "tracelib/format/functions/functions_local_mpi41.def"
    });
#undef STOPLINE_LOCAL
#define STOPLINE_UNLOGGED(name, treatment) #name, "P" #name,
    allowed.insert({
#include "tracelib/format/functions/functions_unlogged.def"
    });
#undef STOPLINE_UNLOGGED
    const std::set<std::string> defined = definedIn(STOPLINE_PRELOAD);
    for (const std::string& name : defined) {
        EXPECT_TRUE(allowed.count(name) == 1 || name.rfind("stopline_", 0) == 0) << name;
    }
    EXPECT_GT(defined.size(), 2 * kTracedNames.size());
}

TEST(Exports, EveryTracedFunctionUnderAllItsNamesInC) {
    const std::set<std::string> defined = definedIn(STOPLINE_PRELOAD);
    for (const std::string& name : kTracedNames) {
        EXPECT_EQ(defined.count(name), 1U) << name;
        EXPECT_EQ(defined.count("P" + name), 1U) << name;
    }
}

TEST(Exports, EveryTracedFunctionUnderTheNamesThatTheFortranLayersHave) {
    const std::set<std::string> ours = definedIn(STOPLINE_PRELOAD);
    std::set<std::string> layers;
    std::istringstream files(kFortranLayers);
    for (std::string file; files >> file;) {
        layers.merge(definedIn("$(ldconfig -p | awk '$1 == \"" + file + "\" {print $NF; exit}')"));
    }
    ASSERT_GT(layers.size(), 1000U);
    std::size_t found = 0;
    for (const std::string& function : kTracedNames) {
        const std::string start = "_" + lower(function).substr(4);
        for (const std::string& name : layers) {
            // mpi_send_f08ts_ is MPI_Send's, mpi_send_init_ is not. No compiler makes names in both cases.
            const std::string low = lower(name);
            const std::size_t at = low.find(start);
            const std::string rest = at == std::string::npos ? "?" : low.substr(at + start.size());
            const bool prefixed = low.rfind("mpi", 0) == 0 || low.rfind("pmpi", 0) == 0;
            const bool oneCase = name == low || std::none_of(name.begin(), name.end(),
                                                             [](char c) { return c >= 'a' && c <= 'z'; });
            if (prefixed && oneCase && low.find('_') == at &&
                (rest.find_first_not_of('_') == std::string::npos || rest.rfind("_f08", 0) == 0)) {
                ++found;
                EXPECT_EQ(ours.count(name), 1U) << name;
            }
        }
    }
    EXPECT_GT(found, 5 * std::size_t{180});
}

TEST(Exports, DependsOnLibcAlone) {
    const std::string needed = outputOf("readelf -d " STOPLINE_PRELOAD " | grep NEEDED");
    EXPECT_NE(needed.find("libc.so.6"), std::string::npos) << needed;
    EXPECT_EQ(std::count(needed.begin(), needed.end(), '\n'), 1) << needed;
}

TEST(Exports, SymbolsAndUnwindingButNoLines) {
    const std::string sections = outputOf("readelf -SW " STOPLINE_PRELOAD);
    EXPECT_NE(sections.find(".symtab"), std::string::npos);
    EXPECT_NE(sections.find(".eh_frame"), std::string::npos);
    EXPECT_EQ(sections.find(".debug_line"), std::string::npos);
}

TEST(Exports, StaticMemoryIsBounded) {
    std::istringstream size(outputOf("size " STOPLINE_PRELOAD " | tail -1"));
    std::size_t text = 0;
    std::size_t data = 0;
    std::size_t bss = 0;
    size >> text >> data >> bss;
    ASSERT_GT(bss, 0U);
    // Without what is touched only when the oldest blocks have to go.
    EXPECT_LT(data + bss - sizeof(HistoryMemory), std::size_t{2560} << 10);
    EXPECT_LT(sizeof(HistoryMemory), std::size_t{704} << 10);
}
