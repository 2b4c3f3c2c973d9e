#include "tracelib/preload/entry/libc/whole_transfers.h"

#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <climits>
#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>

namespace stopline::preload {

namespace {

template <typename Value>
bool readSocketOption(int fd, int option, Value& value) {
    socklen_t size = sizeof value;
    return kernel(SYS_getsockopt, fd, SOL_SOCKET, option, &value, &size) == 0;
}

bool isStreamWithoutTimeout(int fd, StreamDirection direction) {
    int type = 0;
    timeval timeout{};
    return readSocketOption(fd, SO_TYPE, type) && type == SOCK_STREAM &&
           readSocketOption(fd, direction == StreamDirection::Out ? SO_SNDTIMEO : SO_RCVTIMEO, timeout) &&
           timeout.tv_sec == 0 && timeout.tv_usec == 0;
}

/// Only a signal or the end of the connection ends such a transfer early.
bool waitsUntilDone(int fd, StreamDirection direction) {
    struct stat file {};
    if ((kernel(SYS_fcntl, fd, F_GETFL) & O_NONBLOCK) != 0 || kernel(SYS_fstat, fd, &file) != 0) {
        return false;
    }
    if (S_ISSOCK(file.st_mode)) {
        return isStreamWithoutTimeout(fd, direction);
    }
    winsize terminal{};
    return S_ISFIFO(file.st_mode) ||
           (S_ISCHR(file.st_mode) && kernel(SYS_ioctl, fd, TIOCGWINSZ, &terminal) == 0);
}

/// Returns false if a handler of the program or the end of the connection comes first. The wait is not left
/// to the next transfer, which the kernel could restart after a handler because it has done nothing yet.
bool awaitProgress(int fd, StreamDirection direction, std::uint64_t handlerRuns) {
    const bool isOut = direction == StreamDirection::Out;
    pollfd state{.fd = fd, .events = static_cast<short>(isOut ? POLLOUT : POLLIN), .revents = 0};
    while (HandlerCounter::runsInThread() == handlerRuns) {
        if (STOPLINE_NEXT(poll)(&state, 1, -1) >= 0 || errno != EINTR) {
            // A further call would take the error that belongs to the program's next call, or raise SIGPIPE.
            const int ends = isOut ? POLLERR | POLLHUP : POLLERR;
            return (state.revents & state.events) != 0 && (state.revents & ends) == 0;
        }
    }
    return false;
}

/// Returns how much more of the file `from` a sendfile would have sent. To a pipe, it sends only what fits.
std::size_t unsentBytes(int to, int from, const off_t* offset) {
    struct stat target {};
    struct stat source {};
    if (kernel(SYS_fstat, to, &target) != 0 || !S_ISSOCK(target.st_mode) ||
        kernel(SYS_fstat, from, &source) != 0 || !S_ISREG(source.st_mode)) {
        return 0;
    }
    const off_t position = offset != nullptr ? *offset : kernel(SYS_lseek, from, 0, SEEK_CUR);
    return position >= 0 && position < source.st_size ? static_cast<std::size_t>(source.st_size - position)
                                                      : 0;
}

} // namespace

long finishTransfer(int fd, StreamDirection direction, std::size_t done, std::size_t length,
                    std::uint64_t handlerRuns, Call<std::size_t> call) {
    constexpr std::size_t kLargestTransfer = 0x7ffff000; // of one system call
    const bool countsHandlers = rank.logMode == LogMode::Log;
    if (!countsHandlers || done >= kLargestTransfer || !waitsUntilDone(fd, direction)) {
        return static_cast<long>(done);
    }
    const KeepErrno keep;
    while (done < length && awaitProgress(fd, direction, handlerRuns)) {
        const long more = call(done);
        if (more <= 0) {
            break;
        }
        done += static_cast<std::size_t>(more);
    }
    return static_cast<long>(done);
}

std::size_t totalLength(const iovec* parts, int count) {
    std::size_t length = 0;
    for (int i = 0; parts != nullptr && count <= IOV_MAX && i < count; ++i) {
        length += parts[i].iov_len;
    }
    return length;
}

iovec restOfPart(const iovec* parts, std::size_t done) {
    for (; done >= parts->iov_len; ++parts) {
        done -= parts->iov_len;
    }
    return {.iov_base = static_cast<char*>(parts->iov_base) + done, .iov_len = parts->iov_len - done};
}

long transferMessageThroughStops(int fd, StreamDirection direction, int flags, msghdr* message,
                                 Call<msghdr*> call) {
    const std::uint64_t handlerRuns = HandlerCounter::runsInThread();
    const long result = call(message);
    if (result <= 0 || !awaitsAllBytes(direction, flags)) {
        return result;
    }
    // Control data ends a receive also without Stopline, and a further call would drop it.
    if (direction == StreamDirection::In &&
        (message->msg_control != nullptr || (message->msg_flags & MSG_CTRUNC) != 0)) {
        return result;
    }
    const auto first = static_cast<std::size_t>(result);
    const std::size_t length = totalLength(message->msg_iov, static_cast<int>(message->msg_iovlen));
    if (first >= length) {
        return result;
    }
    // The address and the control data belong to the first bytes.
    return finishTransfer(fd, direction, first, length, handlerRuns, [&](std::size_t done) {
        iovec part = restOfPart(message->msg_iov, done);
        msghdr rest{};
        rest.msg_iov = &part;
        rest.msg_iovlen = 1;
        return call(&rest);
    });
}

long sendFileThroughStops(int to, int from, const off_t* offset, std::size_t length, Call<std::size_t> call) {
    const std::uint64_t handlerRuns = HandlerCounter::runsInThread();
    const long result = call(0);
    if (result <= 0 || static_cast<std::size_t>(result) >= length) {
        return result;
    }
    const auto done = static_cast<std::size_t>(result);
    const std::size_t awaited = std::min(length, done + unsentBytes(to, from, offset));
    return finishTransfer(to, StreamDirection::Out, done, awaited, handlerRuns, call);
}

bool awaitsAllBytes(StreamDirection direction, int flags) {
    if (direction == StreamDirection::Out) {
        return (flags & ~(MSG_NOSIGNAL | MSG_MORE)) == 0;
    }
    return (flags & ~MSG_NOSIGNAL) == MSG_WAITALL;
}

} // namespace stopline::preload
