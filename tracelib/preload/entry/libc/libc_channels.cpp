// Pipes, sockets, shared-memory objects, and waiting for descriptors.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/entry/libc/whole_transfers.h"
#include "tracelib/preload/entry/stages/replay_layer.h"
#include "tracelib/preload/features/files/view.h"
#include "tracelib/preload/features/inputs/logged_descriptors.h"
#include "tracelib/preload/features/inputs/long_receive.h"
#include "tracelib/preload/features/inputs/shared_semaphores.h"
#include "tracelib/preload/logs/values/process_id.h"
#include "tracelib/preload/rank/process/program_timers.h"
#include "tracelib/preload/rank/process/segments.h"

#include <cstdarg>
#include <poll.h>
#include <semaphore.h>
#include <sys/select.h>
#include <sys/socket.h>

using namespace stopline::preload;

namespace {

ssize_t sendWhole(int fd, size_t size, int flags, Call<size_t> call) {
    const size_t awaited = awaitsAllBytes(StreamDirection::Out, flags) ? size : 0;
    return loggedDescriptors.ask(
        "send", fd, 0, [&] { return transferThroughStops(fd, StreamDirection::Out, awaited, call); });
}

int openPair(const char* function, int* ends, Call<> call) {
    InputCall input(function);
    const auto result = static_cast<int>(input.run(call, {ends, 2 * sizeof(int)}));
    for (int i = 0; result == 0 && i < 2; ++i) {
        ends[i] = loggedDescriptors.add(input, ends[i]);
    }
    return result;
}

/// For a call that fills a buffer and stores its length.
void exchangeSized(InputCall& input, void* buffer, socklen_t* length, socklen_t capacity) {
    if (buffer != nullptr && length != nullptr) {
        input.exchange(length, sizeof *length);
        input.exchange(buffer, std::min(*length, capacity));
    }
}

int askSocket(const char* function, int fd, void* buffer, socklen_t* length, Call<> call) {
    const socklen_t capacity = length != nullptr ? *length : 0;
    InputCall input(function);
    const auto result = static_cast<int>(loggedDescriptors.concern(input, fd).run(call));
    exchangeSized(input, result == 0 ? buffer : nullptr, length, capacity);
    return result;
}

/// Without descriptors the call is only a sleep.
int awaitReady(InputCall& input, long count, Call<> call) {
    if (count == 0) {
        input.deactivate();
    }
    return static_cast<int>(input.sleeps().run(call));
}

int pollDescriptors(pollfd* list, nfds_t count, Call<> call) {
    InputCall input("poll");
    const int result = awaitReady(input.of(toWord(count)), toWord(count), call);
    for (nfds_t i = 0; input.active() && result >= 0 && i < count; ++i) {
        if (result == 0) {
            list[i].revents = 0;
        } else {
            input.exchange(&list[i].revents, sizeof list[i].revents);
        }
    }
    return result;
}

/// Programs pass their limit of descriptors as `count`, with sets that are much smaller. The kernel reads no
/// further than its table of descriptors reaches.
std::size_t bytesOfSet(int count) {
    if (count > FD_SETSIZE) {
        char status[512];
        readText("/proc/self/status", status, sizeof status);
        const char* size = std::strstr(status, "FDSize:");
        count = static_cast<int>(
            std::clamp<long>(size != nullptr ? std::strtol(size + std::strlen("FDSize:"), nullptr, 10) : 0,
                             FD_SETSIZE, count));
    }
    return static_cast<std::size_t>(count + 7) / 8;
}

int selectDescriptors(int count, std::initializer_list<fd_set*> sets, timeval* left, Call<> call) {
    InputCall input("select");
    const int result = awaitReady(input.of(count), count, call);
    // A replay takes as many bytes as were logged.
    std::size_t bytes = 0;
    if (result >= 0 && input.active()) {
        bytes = input.replayed() ? static_cast<std::size_t>(count + 7) / 8 : bytesOfSet(count);
    }
    for (fd_set* set : sets) {
        input.exchange(set, set != nullptr ? bytes : 0);
    }
    input.exchange(left, left != nullptr ? sizeof *left : 0);
    return result;
}

} // namespace

STOPLINE_EXPORT int pipe(int ends[2]) noexcept {
    return openPair("pipe", ends, [&] { return STOPLINE_NEXT(pipe)(ends); });
}

STOPLINE_EXPORT int pipe2(int ends[2], int flags) noexcept {
    return openPair("pipe", ends, [&] { return STOPLINE_NEXT(pipe2)(ends, flags); });
}

STOPLINE_EXPORT int mkfifo(const char* path, mode_t mode) noexcept {
    return static_cast<int>(InputCall("mkfifo").named(mayBeNull(path)).changes().run([&] {
        return STOPLINE_NEXT(mkfifo)(path, mode);
    }));
}

STOPLINE_EXPORT int socketpair(int domain, int type, int protocol, int ends[2]) noexcept {
    return openPair("socketpair", ends,
                    [&] { return STOPLINE_NEXT(socketpair)(domain, type, protocol, ends); });
}

STOPLINE_EXPORT int socket(int domain, int type, int protocol) noexcept {
    return loggedDescriptors.open(InputCall("socket").of(domain),
                                  [&] { return STOPLINE_NEXT(socket)(domain, type, protocol); });
}

STOPLINE_EXPORT int connect(int fd, const sockaddr* address, socklen_t length) {
    return loggedDescriptors.change("connect", fd,
                                    [&] { return STOPLINE_NEXT(connect)(fd, address, length); });
}

STOPLINE_EXPORT int bind(int fd, const sockaddr* address, socklen_t length) noexcept {
    return loggedDescriptors.change("bind", fd, [&] { return STOPLINE_NEXT(bind)(fd, address, length); });
}

STOPLINE_EXPORT int listen(int fd, int backlog) noexcept {
    return loggedDescriptors.change("listen", fd, [&] { return STOPLINE_NEXT(listen)(fd, backlog); });
}

STOPLINE_EXPORT int accept4(int fd, sockaddr* address, socklen_t* length, int flags) {
    const socklen_t capacity = length != nullptr ? *length : 0;
    InputCall input("accept");
    const int peer =
        loggedDescriptors.open(loggedDescriptors.concern(input, fd, true).needs(fd).sleeps(),
                               [&] { return STOPLINE_NEXT(accept4)(fd, address, length, flags); });
    exchangeSized(input, peer >= 0 ? address : nullptr, length, capacity);
    return peer;
}

STOPLINE_EXPORT int accept(int fd, sockaddr* address, socklen_t* length) {
    return accept4(fd, address, length, 0);
}

STOPLINE_EXPORT int shutdown(int fd, int how) noexcept {
    return loggedDescriptors.change("shutdown", fd, [&] { return STOPLINE_NEXT(shutdown)(fd, how); });
}

STOPLINE_EXPORT int setsockopt(int fd, int level, int name, const void* value, socklen_t length) noexcept {
    return loggedDescriptors.change(
        "setsockopt", fd, [&] { return STOPLINE_NEXT(setsockopt)(fd, level, name, value, length); });
}

STOPLINE_EXPORT int getsockopt(int fd, int level, int name, void* value, socklen_t* length) noexcept {
    return askSocket("getsockopt", fd, value, length,
                     [&] { return STOPLINE_NEXT(getsockopt)(fd, level, name, value, length); });
}

STOPLINE_EXPORT int getsockname(int fd, sockaddr* address, socklen_t* length) noexcept {
    return askSocket("getsockname", fd, address, length,
                     [&] { return STOPLINE_NEXT(getsockname)(fd, address, length); });
}

STOPLINE_EXPORT int getpeername(int fd, sockaddr* address, socklen_t* length) noexcept {
    return askSocket("getpeername", fd, address, length,
                     [&] { return STOPLINE_NEXT(getpeername)(fd, address, length); });
}

STOPLINE_EXPORT ssize_t sendto(int fd, const void* buffer, size_t size, int flags, const sockaddr* to,
                               socklen_t length) {
    return sendWhole(fd, size, flags, [&](size_t done) {
        return STOPLINE_NEXT(sendto)(fd, static_cast<const char*>(buffer) + done, size - done, flags, to,
                                     length);
    });
}

STOPLINE_EXPORT ssize_t send(int fd, const void* buffer, size_t size, int flags) {
    return sendWhole(fd, size, flags, [&](size_t done) {
        return STOPLINE_NEXT(send)(fd, static_cast<const char*>(buffer) + done, size - done, flags);
    });
}

STOPLINE_EXPORT ssize_t sendmsg(int fd, const msghdr* message, int flags) {
    return transferMessageThroughStops(fd, StreamDirection::Out, flags, const_cast<msghdr*>(message),
                                       [&](msghdr* part) { return STOPLINE_NEXT(sendmsg)(fd, part, flags); });
}

STOPLINE_EXPORT ssize_t recv(int fd, void* buffer, size_t size, int flags) {
    const LongReceive receive(size, flags);
    return loggedDescriptors.read(fd, buffer, size, -1, [&] {
        return receiveThroughStops(fd, {buffer, size}, flags, nullptr, nullptr,
                                   [&] { return STOPLINE_NEXT(recv)(fd, buffer, size, flags); });
    });
}

STOPLINE_EXPORT ssize_t recvfrom(int fd, void* buffer, size_t size, int flags, sockaddr* from,
                                 socklen_t* length) {
    const socklen_t capacity = length != nullptr ? *length : 0;
    const LongReceive receive(size, flags);
    const auto call = [&] { return STOPLINE_NEXT(recvfrom)(fd, buffer, size, flags, from, length); };
    InputCall input("recvfrom");
    const long result = loggedDescriptors.concern(input, fd, true)
                            .needs(fd)
                            .sleeps()
                            .run(
                                [&] {
                                    return receiveThroughStops(fd, {buffer, size}, flags, from, length, call);
                                },
                                Filled::counted(buffer, size));
    exchangeSized(input, result >= 0 ? from : nullptr, length, capacity);
    return result;
}

STOPLINE_EXPORT int poll(pollfd* list, nfds_t count, int timeout) {
    const TimedWait wait(TimedWait::ofMilliseconds(timeout));
    return pollDescriptors(list, count, [&] { return STOPLINE_NEXT(poll)(list, count, timeout); });
}

STOPLINE_EXPORT int ppoll(pollfd* list, nfds_t count, const timespec* timeout, const sigset_t* mask) {
    const TimedWait wait(TimedWait::lengthOf(timeout));
    return pollDescriptors(list, count, [&] { return STOPLINE_NEXT(ppoll)(list, count, timeout, mask); });
}

STOPLINE_EXPORT int select(int count, fd_set* in, fd_set* out, fd_set* errors, timeval* timeout) {
    const TimedWait wait(TimedWait::lengthOf(timeout));
    return selectDescriptors(count, {in, out, errors}, timeout,
                             [&] { return STOPLINE_NEXT(select)(count, in, out, errors, timeout); });
}

STOPLINE_EXPORT int pselect(int count, fd_set* in, fd_set* out, fd_set* errors, const timespec* timeout,
                            const sigset_t* mask) {
    const TimedWait wait(TimedWait::lengthOf(timeout));
    return selectDescriptors(count, {in, out, errors}, nullptr,
                             [&] { return STOPLINE_NEXT(pselect)(count, in, out, errors, timeout, mask); });
}

STOPLINE_EXPORT int shm_open(const char* name, int flags, mode_t mode) {
    const files::ViewSuspension suspension;
    InputCall input("shm_open");
    const int fd = loggedDescriptors.open(input.named(name).changes(),
                                          [&] { return STOPLINE_NEXT(shm_open)(name, flags, mode); });
    // libomp marks its presence in each process, and removes the mark only at a normal exit.
    const bool isMark = fd >= 0 && std::string_view(name).starts_with("/__KMP_REGISTERED_LIB_");
    if (fd >= 0 && !isMark) {
        notePidInName(name);
    }
    if (isMark && !input.replayed()) {
        listSegment(name + 1);
    } else if (!isMark && fd >= 0 && input.replayed() && !InputCall::isCurrentLog()) {
        dataLog.replayer.noteDoubt(stopline::trace::kIncomplete, 0,
                                   "opens the shared memory %s, whose changes are not logged", name);
    }
    return fd;
}

// A separate libpthread opens a semaphore's file past this library, but links and unlinks it through it.
STOPLINE_EXPORT sem_t* sem_open(const char* name, int flags, ...) noexcept {
    va_list arguments;
    va_start(arguments, flags);
    const mode_t mode = (flags & O_CREAT) != 0 ? va_arg(arguments, mode_t) : 0;
    const unsigned value = (flags & O_CREAT) != 0 ? va_arg(arguments, unsigned) : 0;
    va_end(arguments);
    notePidInName(name);
    const files::ViewSuspension suspension;
    return sharedSemaphores.open(name, [&] {
        const sem_t* semaphore = STOPLINE_NEXT(sem_open)(name, flags, mode, value);
        return semaphore != SEM_FAILED ? toWord(semaphore) : -1;
    });
}

STOPLINE_EXPORT int sem_close(sem_t* semaphore) noexcept {
    return sharedSemaphores.close(semaphore, [=] { return STOPLINE_NEXT(sem_close)(semaphore); });
}

STOPLINE_EXPORT int sem_unlink(const char* name) noexcept {
    const files::ViewSuspension suspension;
    return static_cast<int>(
        InputCall("sem_unlink").named(name).changes().run([&] { return STOPLINE_NEXT(sem_unlink)(name); }));
}

STOPLINE_EXPORT int shm_unlink(const char* name) {
    const files::ViewSuspension suspension;
    return static_cast<int>(
        InputCall("shm_unlink").named(name).changes().run([&] { return STOPLINE_NEXT(shm_unlink)(name); }));
}
