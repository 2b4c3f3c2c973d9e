#include "tracelib/preload/entry/libc/whole_transfers.h"

#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/rank/process/rank.h"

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

} // namespace stopline::preload
