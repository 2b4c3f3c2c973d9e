// Waits with an absolute deadline. The program computes the deadline from its own clock; the kernel uses the
// system's. The functions that take a clock are missing before glibc 2.30.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/entry/stages/replay_layer.h"
#include "tracelib/preload/logs/values/values.h"

#include <pthread.h>
#include <semaphore.h>
#include <threads.h>

using namespace stopline::preload;

namespace {

class Deadline {
  public:
    Deadline(clockid_t clock, const timespec* given, const void* caller) : m_used(mayBeNull(given)) {
        if (m_used != nullptr && usesShiftedClocks(caller)) {
            m_converted = toSystemClock(clock, *m_used);
            m_used = &m_converted;
        }
    }
    Deadline(const Deadline&) = delete;
    Deadline& operator=(const Deadline&) = delete;
    [[nodiscard]] const timespec* get() const { return m_used; }

  private:
    const timespec* m_used;
    timespec m_converted{};
};

/// glibc has no function for this. Since version 2.25 it keeps the clock in this bit.
clockid_t clockOf(const pthread_cond_t* condition) {
    return (__atomic_load_n(&condition->__data.__wrefs, __ATOMIC_RELAXED) & 2U) != 0 ? CLOCK_MONOTONIC
                                                                                     : CLOCK_REALTIME;
}

using FutureWait = bool(void* self, unsigned* word, unsigned value, bool timed, long seconds, long ns);

/// libstdc++ may have been loaded for a plug-in alone.
FutureWait* findFutureWait(std::atomic<void*>& cache, const char* name) {
    if (findNext(cache, name) == nullptr) {
        cache = dlsym(dlopen("libstdc++.so.6", RTLD_LAZY), name);
    }
    return reinterpret_cast<FutureWait*>(cache.load());
}

} // namespace

STOPLINE_EXPORT int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex,
                                           const timespec* time) {
    const Deadline deadline(clockOf(condition), time, __builtin_return_address(0));
    return STOPLINE_NEXT(pthread_cond_timedwait)(condition, mutex, deadline.get());
}

STOPLINE_EXPORT int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                                           const timespec* time) {
    const Deadline deadline(clock, time, __builtin_return_address(0));
    const auto next = STOPLINE_NEXT(pthread_cond_clockwait);
    return next != nullptr ? next(condition, mutex, clock, deadline.get()) : ENOSYS;
}

STOPLINE_EXPORT int pthread_mutex_timedlock(pthread_mutex_t* mutex, const timespec* time) noexcept {
    const Deadline deadline(CLOCK_REALTIME, time, __builtin_return_address(0));
    return STOPLINE_NEXT(pthread_mutex_timedlock)(mutex, deadline.get());
}

STOPLINE_EXPORT int pthread_mutex_clocklock(pthread_mutex_t* mutex, clockid_t clock,
                                            const timespec* time) noexcept {
    const Deadline deadline(clock, time, __builtin_return_address(0));
    const auto next = STOPLINE_NEXT(pthread_mutex_clocklock);
    return next != nullptr ? next(mutex, clock, deadline.get()) : ENOSYS;
}

STOPLINE_EXPORT int pthread_rwlock_timedrdlock(pthread_rwlock_t* lock, const timespec* time) noexcept {
    const Deadline deadline(CLOCK_REALTIME, time, __builtin_return_address(0));
    return STOPLINE_NEXT(pthread_rwlock_timedrdlock)(lock, deadline.get());
}

STOPLINE_EXPORT int pthread_rwlock_clockrdlock(pthread_rwlock_t* lock, clockid_t clock,
                                               const timespec* time) noexcept {
    const Deadline deadline(clock, time, __builtin_return_address(0));
    const auto next = STOPLINE_NEXT(pthread_rwlock_clockrdlock);
    return next != nullptr ? next(lock, clock, deadline.get()) : ENOSYS;
}

STOPLINE_EXPORT int pthread_rwlock_timedwrlock(pthread_rwlock_t* lock, const timespec* time) noexcept {
    const Deadline deadline(CLOCK_REALTIME, time, __builtin_return_address(0));
    return STOPLINE_NEXT(pthread_rwlock_timedwrlock)(lock, deadline.get());
}

STOPLINE_EXPORT int pthread_rwlock_clockwrlock(pthread_rwlock_t* lock, clockid_t clock,
                                               const timespec* time) noexcept {
    const Deadline deadline(clock, time, __builtin_return_address(0));
    const auto next = STOPLINE_NEXT(pthread_rwlock_clockwrlock);
    return next != nullptr ? next(lock, clock, deadline.get()) : ENOSYS;
}

STOPLINE_EXPORT int pthread_timedjoin_np(pthread_t other, void** result, const timespec* time) {
    const Deadline deadline(CLOCK_REALTIME, time, __builtin_return_address(0));
    return STOPLINE_NEXT(pthread_timedjoin_np)(other, result, deadline.get());
}

STOPLINE_EXPORT int sem_timedwait(sem_t* semaphore, const timespec* time) {
    const Deadline deadline(CLOCK_REALTIME, time, __builtin_return_address(0));
    return ProgramThreads::waitThroughCheckpoints(
        [&] { return STOPLINE_NEXT(sem_timedwait)(semaphore, deadline.get()); });
}

STOPLINE_EXPORT int sem_clockwait(sem_t* semaphore, clockid_t clock, const timespec* time) {
    const Deadline deadline(clock, time, __builtin_return_address(0));
    if (const auto next = STOPLINE_NEXT(sem_clockwait)) {
        return ProgramThreads::waitThroughCheckpoints([&] { return next(semaphore, clock, deadline.get()); });
    }
    errno = ENOSYS;
    return -1;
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
    const Deadline deadline(clock, time, __builtin_return_address(0));
    return static_cast<int>(rank.programThreads.repeatableSleep([&] {
        return STOPLINE_NEXT(clock_nanosleep)(clock, flags,
                                              (flags & TIMER_ABSTIME) != 0 ? deadline.get() : time, left);
    }));
}

// std::future waits through these two functions of libstdc++, which call the kernel directly.
// NOLINTBEGIN(bugprone-reserved-identifier)

STOPLINE_EXPORT bool
_ZNSt28__atomic_futex_unsigned_base19_M_futex_wait_untilEPjjbNSt6chrono8durationIlSt5ratioILl1ELl1EEEENS2_IlS3_ILl1ELl1000000000EEEE(
    void* self, unsigned* word, unsigned value, bool timed, long seconds, long ns) {
    static constinit std::atomic<void*> next{nullptr};
    const timespec time{seconds, ns};
    const Deadline deadline(CLOCK_REALTIME, &time, __builtin_return_address(0));
    return findFutureWait(next, __func__)(self, word, value, timed, deadline.get()->tv_sec,
                                          deadline.get()->tv_nsec);
}

STOPLINE_EXPORT bool
_ZNSt28__atomic_futex_unsigned_base26_M_futex_wait_until_steadyEPjjbNSt6chrono8durationIlSt5ratioILl1ELl1EEEENS2_IlS3_ILl1ELl1000000000EEEE(
    void* self, unsigned* word, unsigned value, bool timed, long seconds, long ns) {
    static constinit std::atomic<void*> next{nullptr};
    const timespec time{seconds, ns};
    const Deadline deadline(CLOCK_MONOTONIC, &time, __builtin_return_address(0));
    return findFutureWait(next, __func__)(self, word, value, timed, deadline.get()->tv_sec,
                                          deadline.get()->tv_nsec);
}

// NOLINTEND(bugprone-reserved-identifier)
