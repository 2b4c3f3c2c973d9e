// Waits with an absolute deadline, except those of libc_locks.cpp.
#include "tracelib/preload/base/own_lookup.h"
#include "tracelib/preload/entry/libc/deadline.h"
#include "tracelib/preload/features/threads/thread_inputs.h"

#include <pthread.h>
#include <threads.h>

using namespace stopline::preload;

namespace {

using FutureWait = bool(void* self, unsigned* word, unsigned value, bool timed, long seconds, long ns);

/// libstdc++ may have been loaded for a plug-in alone.
FutureWait* findFutureWait(NextFunction& cache) {
    if (cache.get() == nullptr) {
        cache.address = ownSymbol(ownHandle("libstdc++.so.6", RTLD_LAZY), cache.name);
    }
    return reinterpret_cast<FutureWait*>(cache.address.load());
}

} // namespace

STOPLINE_EXPORT int pthread_timedjoin_np(pthread_t other, void** result, const timespec* time) {
    const Deadline deadline(CLOCK_REALTIME, time, __builtin_return_address(0));
    return STOPLINE_NEXT(pthread_timedjoin_np)(other, result, deadline.get());
}

STOPLINE_EXPORT int cnd_timedwait(cnd_t* condition, mtx_t* mutex, const timespec* time) {
    const Deadline deadline(CLOCK_REALTIME, time, __builtin_return_address(0));
    return STOPLINE_NEXT(cnd_timedwait)(condition, mutex, deadline.get());
}

STOPLINE_EXPORT int mtx_timedlock(mtx_t* mutex, const timespec* time) {
    const Deadline deadline(CLOCK_REALTIME, time, __builtin_return_address(0));
    return STOPLINE_NEXT(mtx_timedlock)(mutex, deadline.get());
}

STOPLINE_EXPORT int clock_nanosleep(clockid_t clock, int flags, const timespec* time, timespec* left) {
    const bool isAbsolute = (flags & TIMER_ABSTIME) != 0;
    const Deadline deadline(clock, isAbsolute ? time : nullptr, __builtin_return_address(0));
    const TimedWait wait(TimedWait::lengthOf(isAbsolute ? nullptr : time));
    return pacedSleep(__builtin_return_address(0), [&] {
        return STOPLINE_NEXT(clock_nanosleep)(clock, flags, isAbsolute ? deadline.get() : time, left);
    });
}

// std::future waits through these two functions of libstdc++, which call the kernel directly.
// NOLINTBEGIN(bugprone-reserved-identifier)

STOPLINE_EXPORT bool
_ZNSt28__atomic_futex_unsigned_base19_M_futex_wait_untilEPjjbNSt6chrono8durationIlSt5ratioILl1ELl1EEEENS2_IlS3_ILl1ELl1000000000EEEE(
    void* self, unsigned* word, unsigned value, bool timed, long seconds, long ns) {
    NextFunction& next = STOPLINE_NEXT_CACHE(
        "_ZNSt28__atomic_futex_unsigned_base19_M_futex_wait_"
        "untilEPjjbNSt6chrono8durationIlSt5ratioILl1ELl1EEEENS2_IlS3_ILl1ELl1000000000EEEE");
    const timespec time{seconds, ns};
    const Deadline deadline(CLOCK_REALTIME, &time, __builtin_return_address(0));
    return findFutureWait(next)(self, word, value, timed, deadline.get()->tv_sec, deadline.get()->tv_nsec);
}

STOPLINE_EXPORT bool
_ZNSt28__atomic_futex_unsigned_base26_M_futex_wait_until_steadyEPjjbNSt6chrono8durationIlSt5ratioILl1ELl1EEEENS2_IlS3_ILl1ELl1000000000EEEE(
    void* self, unsigned* word, unsigned value, bool timed, long seconds, long ns) {
    NextFunction& next = STOPLINE_NEXT_CACHE(
        "_ZNSt28__atomic_futex_unsigned_base26_M_futex_wait_until_"
        "steadyEPjjbNSt6chrono8durationIlSt5ratioILl1ELl1EEEENS2_IlS3_ILl1ELl1000000000EEEE");
    const timespec time{seconds, ns};
    const Deadline deadline(CLOCK_MONOTONIC, &time, __builtin_return_address(0));
    return findFutureWait(next)(self, word, value, timed, deadline.get()->tv_sec, deadline.get()->tv_nsec);
}

// NOLINTEND(bugprone-reserved-identifier)
