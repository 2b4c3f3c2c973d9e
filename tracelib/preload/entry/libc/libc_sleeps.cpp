// libc functions in which helper threads sleep. See ProgramThreads::sleepIn().
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/entry/libc/whole_transfers.h"
#include "tracelib/preload/features/threads/thread_inputs.h"
#include "tracelib/preload/rank/process/program_timers.h"

#include <algorithm>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <threads.h>
#include <unistd.h>

using namespace stopline::preload;

namespace {

template <typename Function, typename... Arguments>
auto asleep(Function function, Arguments... arguments) {
    return static_cast<decltype(function(arguments...))>(
        rank.programThreads.repeatableSleep([&] { return function(arguments...); }));
}

/// The kernel fails a few waits with EINTR when gdb stops the thread, as it does for each library that is
/// loaded. They go on unless a handler of the program has run. `wait` gets the nanoseconds since its first
/// call.
template <typename Wait>
int waitThroughStops(Wait wait) {
    if (rank.logMode != LogMode::Log) { // The handlers are not counted.
        return wait(0);
    }
    const int savedErrno = errno;
    const std::uint64_t handlerRuns = HandlerCounter::runsInThread();
    const stopline::TimeNs begin = clockNow();
    int result = wait(0);
    while (result < 0 && errno == EINTR && HandlerCounter::runsInThread() == handlerRuns) {
        errno = savedErrno;
        result = wait(clockNow() - begin);
    }
    return result;
}

/// A negative time-out stands for no limit.
int millisecondsLeft(int timeout, stopline::TimeNs waitedNs) {
    constexpr stopline::TimeNs kNsPerMs = 1'000'000;
    return timeout < 0 ? timeout
                       : static_cast<int>(std::max<stopline::TimeNs>(timeout - waitedNs / kNsPerMs, 0));
}

timespec timeLeft(timespec timeout, stopline::TimeNs waitedNs) {
    constexpr stopline::TimeNs kSecond = 1'000'000'000;
    const stopline::TimeNs borrowed = timeout.tv_nsec < waitedNs % kSecond ? 1 : 0;
    timeout.tv_sec -= waitedNs / kSecond + borrowed;
    timeout.tv_nsec += borrowed * kSecond - waitedNs % kSecond;
    return timeout.tv_sec < 0 ? timespec{} : timeout;
}

/// `take` returns a signal. A pause holds the thread before its sleep is over, so the signal is noted inside.
template <typename Take>
int takeSignal(Take take) {
    return asleep([&] {
        const int number = take();
        programTimers.noteSignal(number);
        return number;
    });
}

} // namespace

STOPLINE_EXPORT int nanosleep(const timespec* time, timespec* left) {
    const TimedWait wait(TimedWait::lengthOf(time));
    return pacedSleep(__builtin_return_address(0), [=] { return STOPLINE_NEXT(nanosleep)(time, left); });
}

STOPLINE_EXPORT int thrd_sleep(const timespec* time, timespec* left) {
    const TimedWait wait(TimedWait::lengthOf(time));
    return pacedSleep(__builtin_return_address(0), [=] { return STOPLINE_NEXT(thrd_sleep)(time, left); });
}

#ifndef STOPLINE_DIALECT_OPENMPI // init_openmpi.cpp has one of its own
STOPLINE_EXPORT int usleep(useconds_t microseconds) {
    const TimedWait wait(microseconds * stopline::TimeNs{1000});
    return pacedSleep(__builtin_return_address(0), [=] { return STOPLINE_NEXT(usleep)(microseconds); });
}
#endif

STOPLINE_EXPORT unsigned sleep(unsigned seconds) {
    const TimedWait wait(seconds * stopline::TimeNs{1'000'000'000});
    return pacedSleep(__builtin_return_address(0), [=] { return STOPLINE_NEXT(sleep)(seconds); });
}

STOPLINE_EXPORT int pause() {
    return asleep(STOPLINE_NEXT(pause));
}

STOPLINE_EXPORT int sigsuspend(const sigset_t* mask) {
    return asleep(STOPLINE_NEXT(sigsuspend), mask);
}

STOPLINE_EXPORT int sigwait(const sigset_t* signals, int* number) {
    return asleep([=] {
        const int error = STOPLINE_NEXT(sigwait)(signals, number);
        programTimers.noteSignal(error == 0 ? *number : 0);
        return error;
    });
}

STOPLINE_EXPORT int sigwaitinfo(const sigset_t* signals, siginfo_t* info) {
    return takeSignal([=] {
        return waitThroughStops([=](stopline::TimeNs) { return STOPLINE_NEXT(sigwaitinfo)(signals, info); });
    });
}

STOPLINE_EXPORT int sigtimedwait(const sigset_t* signals, siginfo_t* info, const timespec* timeout) {
    const TimedWait wait(TimedWait::lengthOf(timeout));
    return takeSignal([=] {
        return waitThroughStops([=](stopline::TimeNs waitedNs) {
            if (waitedNs == 0 || timeout == nullptr) {
                return STOPLINE_NEXT(sigtimedwait)(signals, info, timeout);
            }
            const timespec left = timeLeft(*timeout, waitedNs);
            return STOPLINE_NEXT(sigtimedwait)(signals, info, &left);
        });
    });
}

STOPLINE_EXPORT int epoll_wait(int fd, epoll_event* events, int count, int timeout) {
    const TimedWait wait(TimedWait::ofMilliseconds(timeout));
    return asleep([=] {
        return waitThroughStops([=](stopline::TimeNs waitedNs) {
            return STOPLINE_NEXT(epoll_wait)(fd, events, count, millisecondsLeft(timeout, waitedNs));
        });
    });
}

STOPLINE_EXPORT int epoll_pwait(int fd, epoll_event* events, int count, int timeout, const sigset_t* mask) {
    const TimedWait wait(TimedWait::ofMilliseconds(timeout));
    return asleep([=] {
        return waitThroughStops([=](stopline::TimeNs waitedNs) {
            return STOPLINE_NEXT(epoll_pwait)(fd, events, count, millisecondsLeft(timeout, waitedNs), mask);
        });
    });
}

STOPLINE_EXPORT ssize_t recvmsg(int fd, msghdr* message, int flags) {
    return asleep([=] {
        return transferMessageThroughStops(fd, StreamDirection::In, flags, message, [=](msghdr* part) {
            return STOPLINE_NEXT(recvmsg)(fd, part, flags);
        });
    });
}
