#include "tracelib/files/kept_write_log.h"

#include <algorithm>
#include <linux/magic.h>
#include <sys/select.h>
#include <sys/statfs.h>

namespace stopline::files {

namespace {

/// The signal of F_SETSIG marks the log. It is never sent without O_ASYNC, and libc denies it to programs.
/// Unlike fstat, reading the mark needs no server.
constexpr long kKeptLogMark = 32;
/// The program's descriptors stay this far below the log's, so they get the numbers of a plain run.
constexpr int kKeptLogDistance = 64;

bool isOnLocalDisk(const Store& store) {
    constexpr long kXfsMagic = 0x58465342; // not in the headers of Linux 4.18
    constexpr long kLocal[] = {EXT4_SUPER_MAGIC, kXfsMagic, BTRFS_SUPER_MAGIC, TMPFS_MAGIC,
                               OVERLAYFS_SUPER_MAGIC};
    struct statfs system {};
    return store.settings().host.view().empty() &&
           syscall(SYS_statfs, store.settings().root.c_str(), &system) == 0 &&
           std::ranges::count(kLocal, system.f_type) != 0;
}

int highDescriptorNumber() {
    rlimit limit{};
    syscall(SYS_getrlimit, RLIMIT_NOFILE, &limit);
    return static_cast<int>(std::min<rlim_t>(limit.rlim_cur, FD_SETSIZE)) - 1;
}

} // namespace

bool KeptWriteLog::isOpen() const {
    return syscall(SYS_fcntl, m_number.load(), F_GETSIG) == kKeptLogMark;
}

bool KeptWriteLog::append(const Store& store, const WriteRecord& record) {
    if (m_number == kUndecided) {
        m_number = isOnLocalDisk(store) ? kNever : highDescriptorNumber();
    }
    if (m_number == kNever || m_busy.exchange(true)) {
        return appendToWriteLog(store, record);
    }
    const bool done = isOpen() ? appendToWriteLog(store, m_number, record) : openAndAppend(store, record);
    m_busy = false;
    return done;
}

bool KeptWriteLog::openAndAppend(const Store& store, const WriteRecord& record) {
    const sys::File log = openWriteLog(store);
    if (log && log.fd() < m_number - kKeptLogDistance &&
        syscall(SYS_fcntl, log.fd(), F_SETSIG, kKeptLogMark) == 0) {
        if (const long copy = syscall(SYS_fcntl, log.fd(), F_DUPFD_CLOEXEC, long{m_number});
            copy > m_number) {
            syscall(SYS_close, copy);
        }
    }
    return log && appendToWriteLog(store, log.fd(), record);
}

void KeptWriteLog::close() {
    if (m_number > 0 && !m_busy.exchange(true)) {
        const int error = errno;
        if (isOpen()) {
            syscall(SYS_close, m_number.load());
        }
        errno = error;
        m_busy = false;
    }
}

void KeptWriteLog::makeWayFor(int fd) {
    if (fd >= m_number - kKeptLogDistance) {
        close();
    }
}

} // namespace stopline::files
