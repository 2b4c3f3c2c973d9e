#include "tracelib/preload/entry/libc/whole_transfers.h"

#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <climits>
#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

namespace stopline::preload {

namespace {

template <typename Value>
bool readSocketOption(int fd, int option, Value& value) {
    socklen_t size = sizeof value;
    return kernel(SYS_getsockopt, fd, SOL_SOCKET, option, &value, &size) == 0;
}

/// One call of the program. It goes on after a stop, unless the program would see that end also without
/// Stopline.
class BlockingTransfer {
  public:
    BlockingTransfer(int fd, StreamDirection direction)
        : m_fd(fd), m_direction(direction), m_beginNs(countsHandlers() ? clockNow() : 0) {}

    /// If a socket has a time-out, the kernel does not restart a call that has transferred nothing yet.
    [[nodiscard]] long begin(Call<> call) const {
        const int savedErrno = errno;
        long result = call();
        while (result < 0 && errno == EINTR && countsHandlers() && !hasHandlerRun() && timeoutNs() != 0) {
            errno = savedErrno;
            result = call();
        }
        return result;
    }

    /// Transfers the bytes from `done` to `length`, and returns the number of all that were transferred.
    long finish(std::size_t done, std::size_t length, Call<std::size_t> call) const {
        constexpr std::size_t kLargestTransfer = 0x7ffff000; // of one system call
        if (!countsHandlers() || done >= std::min(length, kLargestTransfer) || !waitsUntilDone()) {
            return static_cast<long>(done);
        }
        const KeepErrno keep;
        while (done < length && !m_hasEnded && !isAtUrgentData() && awaitProgress()) {
            const long more = call(done);
            if (more <= 0) {
                break;
            }
            done += static_cast<std::size_t>(more);
        }
        return static_cast<long>(done);
    }

    /// Control data ends a receive, also if the program has given no room for it.
    void noteReceived(const msghdr& message) {
        m_hasEnded = message.msg_controllen != 0 || (message.msg_flags & MSG_CTRUNC) != 0;
    }

  private:
    static constexpr TimeNs kSecond = 1'000'000'000;

    static bool countsHandlers() { return rank.logMode == LogMode::Log; }
    [[nodiscard]] bool hasHandlerRun() const { return HandlerCounter::runsInThread() != m_handlerRuns; }
    [[nodiscard]] bool isOut() const { return m_direction == StreamDirection::Out; }

    /// Returns zero if the descriptor has no time-out.
    [[nodiscard]] TimeNs timeoutNs() const {
        constexpr TimeNs kNsPerMicrosecond = 1000;
        constexpr TimeNs kLongestSeconds = INT_MAX;
        timeval timeout{};
        if (!readSocketOption(m_fd, isOut() ? SO_SNDTIMEO : SO_RCVTIMEO, timeout)) {
            return 0;
        }
        return std::min<TimeNs>(timeout.tv_sec, kLongestSeconds) * kSecond +
               timeout.tv_usec * kNsPerMicrosecond;
    }

    [[nodiscard]] bool waitsUntilDone() const {
        struct stat file {};
        if ((kernel(SYS_fcntl, m_fd, F_GETFL) & O_NONBLOCK) != 0 || kernel(SYS_fstat, m_fd, &file) != 0) {
            return false;
        }
        if (int type = 0; S_ISSOCK(file.st_mode)) {
            return readSocketOption(m_fd, SO_TYPE, type) && type == SOCK_STREAM;
        }
        winsize terminal{};
        return S_ISFIFO(file.st_mode) ||
               (S_ISCHR(file.st_mode) && kernel(SYS_ioctl, m_fd, TIOCGWINSZ, &terminal) == 0);
    }

    [[nodiscard]] bool isAtUrgentData() const {
        int isAtMark = 0;
        return !isOut() && kernel(SYS_ioctl, m_fd, SIOCATMARK, &isAtMark) == 0 && isAtMark != 0;
    }

    /// Returns false if a handler of the program, the time-out or the end of the connection comes first. The
    /// wait is not left to the next call, which the kernel could restart after a handler because it has done
    /// nothing yet.
    [[nodiscard]] bool awaitProgress() const {
        const TimeNs timeout = timeoutNs();
        pollfd state{.fd = m_fd, .events = static_cast<short>(isOut() ? POLLOUT : POLLIN), .revents = 0};
        while (!hasHandlerRun()) {
            const TimeNs leftNs = m_beginNs + timeout - clockNow();
            if (timeout != 0 && leftNs <= 0) {
                return false;
            }
            const timespec left{.tv_sec = leftNs / kSecond, .tv_nsec = leftNs % kSecond};
            if (STOPLINE_NEXT(ppoll)(&state, 1, timeout != 0 ? &left : nullptr, nullptr) >= 0 ||
                errno != EINTR) {
                // A further call would take the error that belongs to the program's next call, or raise
                // SIGPIPE.
                const int ends = isOut() ? POLLERR | POLLHUP : POLLERR;
                return (state.revents & state.events) != 0 && (state.revents & ends) == 0;
            }
        }
        return false;
    }

    int m_fd;
    StreamDirection m_direction;
    std::uint64_t m_handlerRuns = HandlerCounter::runsInThread();
    TimeNs m_beginNs;
    bool m_hasEnded = false;
};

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

long transferThroughStops(int fd, StreamDirection direction, std::size_t awaited, Call<std::size_t> call) {
    const BlockingTransfer transfer(fd, direction);
    const long result = transfer.begin([&] { return call(0); });
    return result <= 0 ? result : transfer.finish(static_cast<std::size_t>(result), awaited, call);
}

long transferMessageThroughStops(int fd, StreamDirection direction, int flags, msghdr* message,
                                 Call<msghdr*> call) {
    const bool awaitsAll = message != nullptr && awaitsAllBytes(direction, flags);
    const bool isIn = direction == StreamDirection::In;
    const std::size_t roomForControl = awaitsAll && isIn ? message->msg_controllen : 0;
    BlockingTransfer transfer(fd, direction);
    const long result = transfer.begin([&] { return call(message); });
    if (result <= 0 || !awaitsAll) {
        return result;
    }
    if (isIn) {
        transfer.noteReceived(*message);
    }
    const std::size_t length = totalLength(message->msg_iov, static_cast<int>(message->msg_iovlen));
    return transfer.finish(static_cast<std::size_t>(result), length, [&](std::size_t done) {
        // The address, and the control data of a send, have gone with the first bytes.
        iovec part = restOfPart(message->msg_iov, done);
        msghdr rest{};
        rest.msg_iov = &part;
        rest.msg_iovlen = 1;
        rest.msg_control = isIn ? message->msg_control : nullptr;
        rest.msg_controllen = roomForControl;
        const long more = call(&rest);
        if (isIn && more > 0) {
            message->msg_controllen = rest.msg_controllen;
            message->msg_flags |= rest.msg_flags;
            transfer.noteReceived(rest);
        }
        return more;
    });
}

long receiveThroughStops(int fd, iovec buffer, int flags, sockaddr* from, socklen_t* length, Call<> call) {
    if (!awaitsAllBytes(StreamDirection::In, flags) || (from != nullptr && length == nullptr)) {
        return BlockingTransfer(fd, StreamDirection::In).begin(call);
    }
    // Only recvmsg tells whether control data has ended the receive.
    msghdr message{};
    message.msg_name = from;
    message.msg_namelen = from != nullptr ? *length : 0;
    message.msg_iov = &buffer;
    message.msg_iovlen = 1;
    const long result =
        transferMessageThroughStops(fd, StreamDirection::In, flags, &message,
                                    [&](msghdr* part) { return STOPLINE_NEXT(recvmsg)(fd, part, flags); });
    if (result >= 0 && from != nullptr) {
        *length = message.msg_namelen;
    }
    return result;
}

long sendFileThroughStops(int to, int from, const off_t* offset, std::size_t length, Call<std::size_t> call) {
    const BlockingTransfer transfer(to, StreamDirection::Out);
    const long result = transfer.begin([&] { return call(0); });
    if (result <= 0 || static_cast<std::size_t>(result) >= length) {
        return result;
    }
    const auto done = static_cast<std::size_t>(result);
    return transfer.finish(done, std::min(length, done + unsentBytes(to, from, offset)), call);
}

bool awaitsAllBytes(StreamDirection direction, int flags) {
    if (direction == StreamDirection::Out) {
        return (flags & ~(MSG_NOSIGNAL | MSG_MORE)) == 0;
    }
    return (flags & ~(MSG_NOSIGNAL | MSG_TRUNC | MSG_CMSG_CLOEXEC)) == MSG_WAITALL;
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

} // namespace stopline::preload
