// libc functions that ask about a descriptor or set its properties.
#include "tracelib/files/record_locks.h"
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/entry/libc/next_stat.h"
#include "tracelib/preload/features/files/descriptors.h"
#include "tracelib/preload/features/inputs/logged_descriptors.h"
#include "tracelib/preload/logs/values/process_id.h"

#include <cstdarg>
#include <sys/ioctl.h>
#include <sys/statvfs.h>
#include <sys/vfs.h>
#include <sys/xattr.h>
#include <termios.h>

using namespace stopline::preload;
using namespace stopline::preload::files;

namespace {

/// A write lock needs a writable descriptor, and replacing the descriptor later would release the lock.
void beforeLock(int fd) {
    expectRecordLocks();
    if (watchOf(fd) == Watch::Deferred) {
        beforeUnseenAccess(fd);
    }
}

} // namespace

STOPLINE_EXPORT off_t lseek(int fd, off_t offset, int from) noexcept {
    return loggedDescriptors.seek(fd, offset ^ from, [&] { return STOPLINE_NEXT(lseek)(fd, offset, from); });
}
STOPLINE_ALIAS(lseek64, lseek);

STOPLINE_EXPORT int fstat(int fd, struct stat* status) noexcept {
    return loggedDescriptors.ask(
        "fstat", fd, 0, [&] { return nextFstat(fd, status); }, Filled::object(status));
}
STOPLINE_ALIAS(fstat64, fstat);

// NOLINTNEXTLINE(bugprone-reserved-identifier): programs built with glibc before 2.33 call it
STOPLINE_EXPORT int __fxstat(int, int fd, struct stat* status) noexcept {
    return fstat(fd, status);
}
STOPLINE_ALIAS(__fxstat64, __fxstat);

STOPLINE_EXPORT int fstatfs(int fd, struct statfs* status) noexcept {
    return loggedDescriptors.ask(
        "fstatfs", fd, 0, [&] { return STOPLINE_NEXT(fstatfs)(fd, status); }, Filled::object(status));
}
STOPLINE_ALIAS(fstatfs64, fstatfs);

STOPLINE_EXPORT int fstatvfs(int fd, struct statvfs* status) noexcept {
    return loggedDescriptors.ask(
        "fstatvfs", fd, 0, [&] { return STOPLINE_NEXT(fstatvfs)(fd, status); }, Filled::object(status));
}
STOPLINE_ALIAS(fstatvfs64, fstatvfs);

STOPLINE_EXPORT int isatty(int fd) noexcept {
    return loggedDescriptors.ask("isatty", fd, 0, [&] { return STOPLINE_NEXT(isatty)(fd); });
}

STOPLINE_EXPORT int tcgetattr(int fd, termios* modes) noexcept {
    return loggedDescriptors.ask(
        "tcgetattr", fd, 0, [&] { return STOPLINE_NEXT(tcgetattr)(fd, modes); }, Filled::object(modes));
}

STOPLINE_EXPORT int ttyname_r(int fd, char* name, size_t size) noexcept {
    return loggedDescriptors.ask("ttyname_r", fd, 0, [&] { return STOPLINE_NEXT(ttyname_r)(fd, name, size); },
                                 {name, size});
}

STOPLINE_EXPORT int ioctl(int fd, unsigned long request, ...) noexcept {
    va_list arguments;
    va_start(arguments, request);
    void* argument = va_arg(arguments, void*);
    va_end(arguments);
    const auto call = [&] { return STOPLINE_NEXT(ioctl)(fd, request, argument); };
    // The effects of other requests are unknown, so they end a past process.
    std::size_t bytes = 0;
    if (request == TIOCGWINSZ) {
        bytes = sizeof(winsize);
    } else if (request == FIONREAD) {
        bytes = sizeof(int);
    }
    return bytes != 0 || request == FIONBIO
               ? loggedDescriptors.ask("ioctl", fd, static_cast<long>(request), call, {argument, bytes})
               : call();
}

STOPLINE_EXPORT int fcntl(int fd, int command, ...) {
    va_list arguments;
    va_start(arguments, command);
    void* argument = va_arg(arguments, void*); // as libc reads it, whatever the command
    va_end(arguments);
    const bool duplicates = command == F_DUPFD || command == F_DUPFD_CLOEXEC;
    const bool locks =
        command == F_SETLK || command == F_SETLKW || command == F_OFD_SETLK || command == F_OFD_SETLKW;
    const auto call = [&] {
        if (duplicates) {
            beforeUnseenAccess(fd);
        } else if (locks) {
            beforeLock(fd);
        } else if (command == F_SETOWN) { // it names the receiver of SIGIO
            const auto setOwner = [fd](pid_t real) { return STOPLINE_NEXT(fcntl)(fd, F_SETOWN, real); };
            return static_cast<int>(withRealPid(static_cast<pid_t>(toWord(argument)), setOwner));
        }
        return STOPLINE_NEXT(fcntl)(fd, command, argument);
    };
    const std::size_t bytes = command == F_GETLK || command == F_OFD_GETLK ? sizeof(struct flock) : 0;
    return duplicates ? loggedDescriptors.duplicate(fd, call)
                      : loggedDescriptors.ask("fcntl", fd, command, call, {argument, bytes});
}
STOPLINE_ALIAS(fcntl64, fcntl);

STOPLINE_EXPORT int flock(int fd, int operation) noexcept {
    return loggedDescriptors.change("flock", fd, [&] {
        beforeLock(fd);
        return STOPLINE_NEXT(flock)(fd, operation);
    });
}

STOPLINE_EXPORT int lockf(int fd, int command, off_t length) {
    return loggedDescriptors.change("lockf", fd, [&] {
        beforeLock(fd);
        return STOPLINE_NEXT(lockf)(fd, command, length);
    });
}
STOPLINE_ALIAS(lockf64, lockf);

STOPLINE_EXPORT int fchown(int fd, uid_t user, gid_t group) noexcept {
    return loggedDescriptors.change("fchown", fd, [&] { return STOPLINE_NEXT(fchown)(fd, user, group); });
}

STOPLINE_EXPORT int fsetxattr(int fd, const char* name, const void* value, size_t size, int flags) noexcept {
    return loggedDescriptors.change("fsetxattr", fd,
                                    [&] { return STOPLINE_NEXT(fsetxattr)(fd, name, value, size, flags); });
}
