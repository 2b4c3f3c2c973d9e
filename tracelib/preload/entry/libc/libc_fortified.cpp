// Programs built with _FORTIFY_SOURCE call these, and libc's own would bypass the interposed functions.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/features/files/descriptors.h"
#include "tracelib/preload/features/files/own_writes.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/rank/process/rank.h"

#include <cstdarg>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

namespace {

/// An older log has no records of some fortified calls, so its replay leaves them to libc.
bool replaysLogWithoutFortified() {
    using namespace stopline::preload;
    return rank.replays() && !InputCall::logHas(LogRevision::Fortified);
}

} // namespace

// NOLINTBEGIN(bugprone-reserved-identifier): the names are libc's

/// libc checks the format, so this cannot call vdprintf().
STOPLINE_EXPORT int __vdprintf_chk(int fd, int level, const char* format, va_list arguments) {
    namespace files = stopline::preload::files;
    files::beforeWrite(fd, files::kCurrentOffset);
    return files::OwnWrite(fd).done(STOPLINE_NEXT(__vdprintf_chk)(fd, level, format, arguments));
}

STOPLINE_EXPORT int __dprintf_chk(int fd, int level, const char* format, ...) {
    va_list arguments;
    va_start(arguments, format);
    const int result = __vdprintf_chk(fd, level, format, arguments);
    va_end(arguments);
    return result;
}

STOPLINE_EXPORT ssize_t __pread_chk(int fd, void* buffer, size_t length, off_t offset, size_t room) {
    return length > room ? STOPLINE_NEXT(__pread_chk)(fd, buffer, length, offset, room)
                         : pread(fd, buffer, length, offset);
}
STOPLINE_ALIAS(__pread64_chk, __pread_chk);

STOPLINE_EXPORT ssize_t __recv_chk(int fd, void* buffer, size_t length, size_t room, int flags) {
    return length > room ? STOPLINE_NEXT(__recv_chk)(fd, buffer, length, room, flags)
                         : recv(fd, buffer, length, flags);
}

STOPLINE_EXPORT ssize_t __recvfrom_chk(int fd, void* buffer, size_t length, size_t room, int flags,
                                       sockaddr* from, socklen_t* fromLength) {
    return length > room ? STOPLINE_NEXT(__recvfrom_chk)(fd, buffer, length, room, flags, from, fromLength)
                         : recvfrom(fd, buffer, length, flags, from, fromLength);
}

STOPLINE_EXPORT int __poll_chk(pollfd* list, nfds_t count, int timeout, size_t room) {
    return count * sizeof *list > room ? STOPLINE_NEXT(__poll_chk)(list, count, timeout, room)
                                       : poll(list, count, timeout);
}

STOPLINE_EXPORT ssize_t __readlink_chk(const char* path, char* buffer, size_t length, size_t room) noexcept {
    return length > room ? STOPLINE_NEXT(__readlink_chk)(path, buffer, length, room)
                         : readlink(path, buffer, length);
}

STOPLINE_EXPORT char* __getcwd_chk(char* buffer, size_t length, size_t room) noexcept {
    return length > room ? STOPLINE_NEXT(__getcwd_chk)(buffer, length, room) : getcwd(buffer, length);
}

STOPLINE_EXPORT int __gethostname_chk(char* buffer, size_t length, size_t room) noexcept {
    return length > room ? STOPLINE_NEXT(__gethostname_chk)(buffer, length, room)
                         : gethostname(buffer, length);
}

STOPLINE_EXPORT int __ppoll_chk(pollfd* list, nfds_t count, const timespec* timeout, const sigset_t* mask,
                                size_t room) {
    return count > room / sizeof *list || replaysLogWithoutFortified()
               ? STOPLINE_NEXT(__ppoll_chk)(list, count, timeout, mask, room)
               : ppoll(list, count, timeout, mask);
}

STOPLINE_EXPORT ssize_t __readlinkat_chk(int directory, const char* path, char* buffer, size_t length,
                                         size_t room) noexcept {
    return length > room || replaysLogWithoutFortified()
               ? STOPLINE_NEXT(__readlinkat_chk)(directory, path, buffer, length, room)
               : readlinkat(directory, path, buffer, length);
}

STOPLINE_EXPORT int __getlogin_r_chk(char* name, size_t length, size_t room) {
    return length > room || replaysLogWithoutFortified() ? STOPLINE_NEXT(__getlogin_r_chk)(name, length, room)
                                                         : getlogin_r(name, length);
}

STOPLINE_EXPORT int __ttyname_r_chk(int fd, char* name, size_t length, size_t room) noexcept {
    return length > room || replaysLogWithoutFortified()
               ? STOPLINE_NEXT(__ttyname_r_chk)(fd, name, length, room)
               : ttyname_r(fd, name, length);
}

// NOLINTEND(bugprone-reserved-identifier)
