// Programs built with _FORTIFY_SOURCE call these, and libc's own would bypass the interposed functions.
#include "tracelib/preload/base/interpose.h"

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

// NOLINTBEGIN(bugprone-reserved-identifier): the names are libc's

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

// NOLINTEND(bugprone-reserved-identifier)
