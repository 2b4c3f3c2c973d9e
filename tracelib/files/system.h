// File operations that go straight to the kernel, past the functions that the preload library interposes.
#pragma once

#include "tracelib/files/path.h"

#include <cerrno>
#include <csignal>
#include <dirent.h>
#include <fcntl.h>
#include <initializer_list>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::files::sys {

using Status = struct stat;

inline bool status(const char* path, Status& result) {
    return syscall(SYS_newfstatat, AT_FDCWD, path, &result, AT_SYMLINK_NOFOLLOW) == 0;
}
inline bool status(int fd, Status& result) {
    return syscall(SYS_fstat, fd, &result) == 0;
}
inline bool exists(const char* path) {
    Status unused;
    return status(path, unused);
}
inline bool makeDirectory(const char* path, mode_t mode = 0700) {
    return syscall(SYS_mkdirat, AT_FDCWD, path, mode) == 0;
}
inline bool makeSymlink(const char* target, const char* path) {
    return syscall(SYS_symlinkat, target, AT_FDCWD, path) == 0;
}
inline bool makeLink(const char* from, const char* to) {
    return syscall(SYS_linkat, AT_FDCWD, from, AT_FDCWD, to, 0) == 0;
}
inline bool move(const char* from, const char* to) {
    return syscall(SYS_renameat, AT_FDCWD, from, AT_FDCWD, to) == 0;
}
inline bool setMode(const char* path, mode_t mode) {
    return syscall(SYS_fchmodat, AT_FDCWD, path, mode & ALLPERMS) == 0;
}
/// Removes a file or an empty directory.
inline bool erase(const char* path) {
    return syscall(SYS_unlinkat, AT_FDCWD, path, 0) == 0 ||
           (errno == EISDIR && syscall(SYS_unlinkat, AT_FDCWD, path, AT_REMOVEDIR) == 0);
}
/// Moves a file to `to`, or drops it if another process has created `to` first.
inline bool moveUnlessPresent(const char* from, const char* to) {
    if (makeLink(from, to) || exists(to)) {
        return erase(from);
    }
    return move(from, to); // a file system without hard links
}
template <std::size_t Capacity>
bool readLink(const char* path, FixedText<Capacity>& target) {
    return target.fill(
        [path](char* to, std::size_t room) { return syscall(SYS_readlinkat, AT_FDCWD, path, to, room); });
}
inline std::int64_t nanoseconds(const timespec& time) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(time.tv_sec) * 1'000'000'000U) + time.tv_nsec;
}

/// Returns false if growing a file to this size would raise SIGXFSZ. That also holds for files in memory.
inline bool fitsSizeLimit(std::uint64_t bytes) {
    rlimit limit{};
    syscall(SYS_getrlimit, RLIMIT_FSIZE, &limit);
    return bytes <= limit.rlim_cur;
}

/// Keeps the thread's signal handlers from running, except those of its own faults. The destructor restores
/// the previous mask.
class DeferredSignals {
  public:
    DeferredSignals() {
        std::uint64_t deferred = ~std::uint64_t{0};
        for (const int fault : {SIGTRAP, SIGBUS, SIGSEGV, SIGSYS}) {
            deferred &= ~(std::uint64_t{1} << (fault - 1));
        }
        syscall(SYS_rt_sigprocmask, SIG_BLOCK, &deferred, &m_before, sizeof m_before);
    }
    ~DeferredSignals() { syscall(SYS_rt_sigprocmask, SIG_SETMASK, &m_before, nullptr, sizeof m_before); }
    DeferredSignals(const DeferredSignals&) = delete;
    DeferredSignals& operator=(const DeferredSignals&) = delete;

  private:
    std::uint64_t m_before = 0;
};

/// Owns an open file descriptor. Closing it keeps errno.
class File {
  public:
    File(const char* path, int flags, mode_t mode = 0600)
        : m_fd(static_cast<int>(syscall(SYS_openat, AT_FDCWD, path, flags | O_CLOEXEC, mode))) {}
    ~File() { close(); }
    void close() {
        if (m_fd >= 0) {
            const int error = errno;
            syscall(SYS_close, m_fd);
            m_fd = -1;
            errno = error;
        }
    }
    File(const File&) = delete;
    File& operator=(const File&) = delete;
    explicit operator bool() const { return m_fd >= 0; }
    [[nodiscard]] int fd() const { return m_fd; }

  private:
    int m_fd;
};

/// An exclusive lock on a lock file. On a file system without locks it does nothing. No signal handler runs
/// meanwhile, because it might need the same lock.
class Lock {
  public:
    explicit Lock(const char* path) : m_file(path, O_RDWR | O_CREAT) {
        while (flock(m_file.fd(), LOCK_EX) != 0 && errno == EINTR) {
        }
    }
    ~Lock() { flock(m_file.fd(), LOCK_UN); } // a forked child may share the descriptor
    Lock(const Lock&) = delete;
    Lock& operator=(const Lock&) = delete;

  private:
    DeferredSignals m_signals;
    File m_file;
};

inline bool isDots(std::string_view name) {
    return name == "." || name == "..";
}

/// Calls `visit(const char* name)` for the entries of a directory, with "." and "..".
template <typename Visit>
void forEachEntry(const char* directory, Visit visit) {
    const File file(directory, O_RDONLY | O_DIRECTORY);
    alignas(dirent64) char buffer[512];
    for (long bytes = 0; file && (bytes = syscall(SYS_getdents64, file.fd(), buffer, sizeof buffer)) > 0;) {
        for (long at = 0; at < bytes;) {
            const auto* entry = reinterpret_cast<const dirent64*>(buffer + at);
            at += entry->d_reclen;
            visit(static_cast<const char*>(entry->d_name));
        }
    }
}

/// Does the same without "." and "..".
template <typename Visit>
void forEachName(const char* directory, Visit visit) {
    forEachEntry(directory, [&](const char* name) {
        if (!isDots(name)) {
            visit(name);
        }
    });
}

/// Returns "/proc/self/fd/N".
FixedText<32> descriptorLink(int fd);
/// Copies the first `bytes` bytes into an empty file, by reflink where possible. The offset of `from` stays.
/// It raises no SIGXFSZ.
bool copyBytes(int from, int to, std::uint64_t bytes);
/// Sets the permissions and the modification time.
void setAttributes(int fd, mode_t mode, std::int64_t modifiedNs);
/// Returns a hash of the first and last block of the first `bytes` bytes, or 0 if they cannot be read.
std::uint32_t sampleHash(int fd, std::uint64_t bytes);
/// Removes a part of the store. It never follows a symbolic link.
void eraseTree(const StorePath& path);

} // namespace stopline::files::sys
