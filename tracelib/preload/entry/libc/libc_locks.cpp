// Locks, semaphores and condition variables. See ThreadOrder.
// The functions that take a clock are missing before glibc 2.30.
#include "tracelib/format/control/used_locks.h"
#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/second_wrapper.h"
#include "tracelib/preload/entry/libc/deadline.h"
#include "tracelib/preload/features/inputs/shared_semaphores.h"
#include "tracelib/preload/features/threads/ordered_code.h"
#include "tracelib/preload/features/threads/thread_inputs.h"
#include "tracelib/preload/rank/python/python_api.h"

#include <pthread.h>
#include <semaphore.h>
#include <tuple>
#include <unistd.h>

using namespace stopline::preload;

// NOLINTNEXTLINE(readability-identifier-naming): kUsedLocksSymbol
__attribute__((used)) stopline::trace::UsedLocks stopline_used_locks;

namespace {

template <typename Object>
void noteInReplay(const Object* object) {
    if (rank.replays()) [[unlikely]] {
        stopline_used_locks.add(object, sizeof *object);
    }
}

/// Allocators take mutexes while they start, and dlsym can allocate.
template <const char* kName>
int callNextMutexFunction(pthread_mutex_t* mutex) {
    static constinit std::atomic<Word> next{0};
    if (next.load(std::memory_order_relaxed) == 0) [[unlikely]] {
        bool behindThisLibrary = false;
        forEachModule([&](const LoadedModule& loaded) {
            const DynamicModule module(loaded);
            const Symbol* symbol = behindThisLibrary ? module.find({kName}) : nullptr;
            behindThisLibrary = behindThisLibrary || loaded.segmentAt(toWord(&next)) != nullptr;
            if (symbol != nullptr) {
                next = module.addressOf(*symbol);
            }
            return symbol != nullptr ? -1 : 0;
        });
    }
    return fromWord<int (*)(pthread_mutex_t*)>(next.load(std::memory_order_relaxed))(mutex);
}
constexpr char kLockName[] = "pthread_mutex_lock";
constexpr char kTryName[] = "pthread_mutex_trylock";
constexpr auto kLockMutex = callNextMutexFunction<kLockName>;

template <typename Object, typename Attempt, typename Function>
int takeLock(const void* caller, Object* object, Attempt attempt, Function wait, int (*release)(Object*)) {
    noteInReplay(object);
    if (!isOrdered(caller)) {
        return attempt();
    }
    const void* address = const_cast<std::remove_volatile_t<Object>*>(object);
    std::optional<int> result;
    if (!rank.replays() && threadOrder.logAttempt(result.emplace(attempt()), address, caller)) [[likely]] {
        return *result;
    }
    return threadOrder.repeatAttempt(
        {address, caller, attempt, [&] { return wait(object); }, [&] { return release(object); }}, result);
}

template <typename Attempt>
int takeMutex(const void* caller, pthread_mutex_t* mutex, Attempt attempt) {
    return takeLock(caller, mutex, attempt, kLockMutex, pthread_mutex_unlock);
}

template <typename Attempt>
int takeForReading(const void* caller, pthread_rwlock_t* lock, Attempt attempt) {
    return takeLock(caller, lock, attempt, STOPLINE_NEXT(pthread_rwlock_rdlock), pthread_rwlock_unlock);
}

template <typename Attempt>
int takeForWriting(const void* caller, pthread_rwlock_t* lock, Attempt attempt) {
    return takeLock(caller, lock, attempt, STOPLINE_NEXT(pthread_rwlock_wrlock), pthread_rwlock_unlock);
}

/// Makes the program's call. If the thread is cancelled in it, that is logged as a failure with ECANCELED.
long attemptCancellable(const void* caller, const sem_t* semaphore, Call<> attempt) {
    struct Wait {
        const void* caller;
        const sem_t* semaphore;
    } wait{caller, semaphore};
    void (*const onCancel)(void*) = [](void* argument) {
        const auto& cancelled = *static_cast<const Wait*>(argument);
        std::ignore = threadOrder.logAttempt(ECANCELED, cancelled.semaphore, cancelled.caller);
    };
    long result = 0;
    pthread_cleanup_push(onCancel, &wait);
    result = attempt();
    pthread_cleanup_pop(0);
    return result;
}

/// Before Python 3.13, each lock of a script is a semaphore.
int takeSemaphore(const void* caller, sem_t* semaphore, Call<> attempt,
                  SharedSemaphores::Use use = SharedSemaphores::Use::Wait) {
    if (sharedSemaphores.has(semaphore)) [[unlikely]] {
        return sharedSemaphores.use(use, semaphore, caller, attempt);
    }
    noteInReplay(semaphore);
    const CodeKind kind = threadLog.servesProgram() ? kindOfCode(caller) : CodeKind::Private;
    if (kind != CodeKind::Program && (kind != CodeKind::Interpreter || python.layout.minor - 1 >= 12)) {
        return static_cast<int>(attempt());
    }
    const int savedErrno = errno;
    const auto errorOf = [](long result) { return result == 0 ? 0 : errno; };
    const auto wait = [&] { // its post may need Python's lock, which poll() frees
        return threadOrder.poll([semaphore] { return STOPLINE_NEXT(sem_trywait)(semaphore) == 0; })
                   ? 0
                   : errorOf(attempt());
    };
    const auto attemptOnce = [&] { return errorOf(attemptCancellable(caller, semaphore, attempt)); };
    const int error =
        threadOrder.acquire({semaphore, caller, attemptOnce, wait, [&] { return sem_post(semaphore); }});
    if (error == ECANCELED) {
        for (;;) {
            pause(); // until the replay cancels the thread too
        }
    }
    errno = error != 0 ? error : savedErrno;
    return error != 0 ? -1 : 0;
}

/// glibc has no function for this. Since version 2.25 it keeps the clock in this bit.
clockid_t clockOf(const pthread_cond_t* condition) {
    return (__atomic_load_n(&condition->__data.__wrefs, __ATOMIC_RELAXED) & 2U) != 0 ? CLOCK_MONOTONIC
                                                                                     : CLOCK_REALTIME;
}

/// See ConditionWait. `deadline` is null, or a time of `clock`.
int waitBriefly(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                const timespec* deadline) {
    constexpr std::int64_t kSecondNs = 1'000'000'000;
    constexpr std::int64_t kRoundNs = 50'000'000;
    if (const std::int64_t now = kernelTime(clock);
        deadline != nullptr &&
        std::pair(now / kSecondNs, now % kSecondNs) >= std::pair(deadline->tv_sec, deadline->tv_nsec)) {
        return ETIMEDOUT;
    }
    const std::int64_t endNs = kernelTime(clockOf(condition)) + kRoundNs;
    const timespec end{endNs / kSecondNs, endNs % kSecondNs};
    const int result = STOPLINE_NEXT(pthread_cond_timedwait)(condition, mutex, &end);
    return result == ETIMEDOUT ? EAGAIN : result;
}

/// True in the replay of a rank with threads.
bool noteSignalInReplay(const void* condition) {
    const bool replays = rank.replays() && threadLog.isActive();
    if (replays) {
        threadOrder.noteSignal(condition);
    }
    return replays;
}

/// A thread that was started with all signals blocked, as jemalloc's is, takes part in checkpoints from its
/// first wait on.
template <typename Condition, typename Wait>
int awaitCondition(const void* caller, Condition* condition, pthread_mutex_t* mutex, Wait wait,
                   clockid_t clock = CLOCK_REALTIME, const timespec* deadline = nullptr) {
    static __thread bool takesSignal __attribute__((tls_model("initial-exec")));
    constexpr int kNumber = stopline::trace::kCheckpointSignal;
    if (!takesSignal && !thread.inLibrary &&
        (rank.signals.isReserved(kNumber) ||
         kindOfCode(caller) == CodeKind::Private)) { // it can start before us
        checkpointSignal.hideBlock();
        takesSignal = true;
    }
    if (!thread.inLibrary) { // also in the live rank, because the wait can last into a replay
        stopline_used_locks.add(condition, sizeof *condition);
        stopline_used_locks.add(mutex, sizeof *mutex);
    }
    const auto briefly = [&] {
        if constexpr (std::is_same_v<Condition, pthread_cond_t>) {
            return waitBriefly(condition, mutex, clock, deadline);
        } else {
            return wait();
        }
    };
    return isOrdered(caller) ? threadOrder.awaitCondition({condition, mutex, caller, wait, briefly}) : wait();
}

} // namespace

#define STOPLINE_CALLER __builtin_return_address(0)

STOPLINE_EXPORT int pthread_mutex_lock(pthread_mutex_t* mutex) noexcept {
    return takeMutex(STOPLINE_CALLER, mutex, [=] { return kLockMutex(mutex); });
}

STOPLINE_EXPORT int pthread_mutex_trylock(pthread_mutex_t* mutex) noexcept {
    return takeMutex(STOPLINE_CALLER, mutex, [=] { return callNextMutexFunction<kTryName>(mutex); });
}

STOPLINE_EXPORT int pthread_mutex_timedlock(pthread_mutex_t* mutex, const timespec* time) noexcept {
    const Deadline deadline(CLOCK_REALTIME, time, STOPLINE_CALLER);
    return takeMutex(STOPLINE_CALLER, mutex,
                     [&] { return STOPLINE_NEXT(pthread_mutex_timedlock)(mutex, deadline.get()); });
}

STOPLINE_EXPORT int pthread_mutex_clocklock(pthread_mutex_t* mutex, clockid_t clock,
                                            const timespec* time) noexcept {
    const Deadline deadline(clock, time, STOPLINE_CALLER);
    const auto next = STOPLINE_NEXT(pthread_mutex_clocklock);
    return takeMutex(STOPLINE_CALLER, mutex,
                     [&] { return next != nullptr ? next(mutex, clock, deadline.get()) : ENOSYS; });
}

// clang-format off
#define STOPLINE_READ_WRITE_LOCK(kind, take)                                                                 \
    STOPLINE_EXPORT int pthread_rwlock_##kind(pthread_rwlock_t* lock) noexcept {                             \
        return take(STOPLINE_CALLER, lock, [=] { return STOPLINE_NEXT(pthread_rwlock_##kind)(lock); });      \
    }                                                                                                        \
    STOPLINE_EXPORT int pthread_rwlock_try##kind(pthread_rwlock_t* lock) noexcept {                          \
        return take(STOPLINE_CALLER, lock, [=] { return STOPLINE_NEXT(pthread_rwlock_try##kind)(lock); });   \
    }                                                                                                        \
    STOPLINE_EXPORT int pthread_rwlock_timed##kind(pthread_rwlock_t* lock, const timespec* time) noexcept {  \
        const Deadline deadline(CLOCK_REALTIME, time, STOPLINE_CALLER);                                      \
        return take(STOPLINE_CALLER, lock,                                                                   \
                    [&] { return STOPLINE_NEXT(pthread_rwlock_timed##kind)(lock, deadline.get()); });        \
    }                                                                                                        \
    STOPLINE_EXPORT int pthread_rwlock_clock##kind(pthread_rwlock_t* lock, clockid_t clock,                  \
                                                   const timespec* time) noexcept {                          \
        const Deadline deadline(clock, time, STOPLINE_CALLER);                                               \
        const auto next = STOPLINE_NEXT(pthread_rwlock_clock##kind);                                         \
        return take(STOPLINE_CALLER, lock,                                                                   \
                    [&] { return next != nullptr ? next(lock, clock, deadline.get()) : ENOSYS; });           \
    }
STOPLINE_READ_WRITE_LOCK(rdlock, takeForReading)
STOPLINE_READ_WRITE_LOCK(wrlock, takeForWriting)
// clang-format on

STOPLINE_EXPORT int pthread_spin_lock(pthread_spinlock_t* lock) noexcept {
    const auto next = STOPLINE_NEXT(pthread_spin_lock);
    return takeLock(
        STOPLINE_CALLER, lock, [=] { return next(lock); }, next, pthread_spin_unlock);
}

STOPLINE_EXPORT int pthread_spin_trylock(pthread_spinlock_t* lock) noexcept {
    return takeLock(
        STOPLINE_CALLER, lock, [=] { return STOPLINE_NEXT(pthread_spin_trylock)(lock); },
        STOPLINE_NEXT(pthread_spin_lock), pthread_spin_unlock);
}

STOPLINE_EXPORT int sem_wait(sem_t* semaphore) {
    const auto wait = [=] { return STOPLINE_NEXT(sem_wait)(semaphore); };
    return takeSemaphore(STOPLINE_CALLER, semaphore,
                         [&] { return ProgramThreads::waitThroughCheckpoints(wait); });
}

STOPLINE_EXPORT int sem_trywait(sem_t* semaphore) noexcept {
    return takeSemaphore(
        STOPLINE_CALLER, semaphore, [=] { return STOPLINE_NEXT(sem_trywait)(semaphore); },
        SharedSemaphores::Use::Try);
}

STOPLINE_EXPORT int sem_post(sem_t* semaphore) noexcept {
    const auto call = [=] { return STOPLINE_NEXT(sem_post)(semaphore); };
    return sharedSemaphores.has(semaphore)
               ? sharedSemaphores.use(SharedSemaphores::Use::Post, semaphore, STOPLINE_CALLER, call)
               : call();
}

STOPLINE_EXPORT int sem_getvalue(sem_t* semaphore, int* value) noexcept {
    const auto call = [=] { return STOPLINE_NEXT(sem_getvalue)(semaphore, value); };
    return sharedSemaphores.has(semaphore)
               ? sharedSemaphores.use(SharedSemaphores::Use::Read, semaphore, STOPLINE_CALLER, call,
                                      Filled::object(value))
               : call();
}

STOPLINE_EXPORT int sem_timedwait(sem_t* semaphore, const timespec* time) {
    const Deadline deadline(CLOCK_REALTIME, time, STOPLINE_CALLER);
    const auto wait = [&] { return STOPLINE_NEXT(sem_timedwait)(semaphore, deadline.get()); };
    return takeSemaphore(STOPLINE_CALLER, semaphore,
                         [&] { return ProgramThreads::waitThroughCheckpoints(wait); });
}

STOPLINE_EXPORT int sem_clockwait(sem_t* semaphore, clockid_t clock, const timespec* time) {
    const Deadline deadline(clock, time, STOPLINE_CALLER);
    const auto next = STOPLINE_NEXT(sem_clockwait);
    if (next == nullptr) {
        errno = ENOSYS;
        return -1;
    }
    const auto wait = [&] { return next(semaphore, clock, deadline.get()); };
    return takeSemaphore(STOPLINE_CALLER, semaphore,
                         [&] { return ProgramThreads::waitThroughCheckpoints(wait); });
}

STOPLINE_EXPORT int pthread_cond_wait(pthread_cond_t* condition, pthread_mutex_t* mutex) {
    return awaitCondition(STOPLINE_CALLER, condition, mutex,
                          [=] { return STOPLINE_NEXT(pthread_cond_wait)(condition, mutex); });
}

STOPLINE_EXPORT int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex,
                                           const timespec* time) {
    const Deadline deadline(clockOf(condition), time, STOPLINE_CALLER, Deadline::Of::Condition);
    return awaitCondition(
        STOPLINE_CALLER, condition, mutex,
        [&] { return STOPLINE_NEXT(pthread_cond_timedwait)(condition, mutex, deadline.get()); },
        clockOf(condition), deadline.get());
}

STOPLINE_EXPORT int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                                           const timespec* time) {
    const Deadline deadline(clock, time, STOPLINE_CALLER, Deadline::Of::Condition);
    const auto next = STOPLINE_NEXT(pthread_cond_clockwait);
    return awaitCondition(
        STOPLINE_CALLER, condition, mutex,
        [&] { return next != nullptr ? next(condition, mutex, clock, deadline.get()) : ENOSYS; }, clock,
        deadline.get());
}

STOPLINE_EXPORT int pthread_cond_broadcast(pthread_cond_t* condition) noexcept {
    noteSignalInReplay(condition);
    return STOPLINE_NEXT(pthread_cond_broadcast)(condition);
}

/// Of the threads that were waiting at its checkpoint, a replay must wake the one that the live rank woke.
STOPLINE_EXPORT int pthread_cond_signal(pthread_cond_t* condition) noexcept {
    return noteSignalInReplay(condition) ? STOPLINE_NEXT(pthread_cond_broadcast)(condition)
                                         : STOPLINE_NEXT(pthread_cond_signal)(condition);
}

/// Before glibc 2.3.2. Its clock is always CLOCK_REALTIME.
struct OldCondition {
    pthread_cond_t* allocated;
};

STOPLINE_SECOND_WRAPPER(oldWait, int, (OldCondition * condition, pthread_mutex_t* mutex),
                        "pthread_cond_wait") {
    return awaitCondition(STOPLINE_CALLER, condition, mutex,
                          [=] { return oldWait.next<decltype(oldWaitEntry)>()(condition, mutex); });
}

STOPLINE_SECOND_WRAPPER(oldTimedWait, int,
                        (OldCondition * condition, pthread_mutex_t* mutex, const timespec* time),
                        "pthread_cond_timedwait") {
    const Deadline deadline(CLOCK_REALTIME, time, STOPLINE_CALLER);
    return awaitCondition(STOPLINE_CALLER, condition, mutex, [&] {
        return oldTimedWait.next<decltype(oldTimedWaitEntry)>()(condition, mutex, deadline.get());
    });
}

STOPLINE_SECOND_WRAPPER(oldSignal, int, (OldCondition * condition), "pthread_cond_signal",
                        "pthread_cond_broadcast") {
    return oldSignal.next<decltype(oldSignalEntry)>(noteSignalInReplay(condition) ? 1 : 0)(condition);
}

STOPLINE_SECOND_WRAPPER(oldBroadcast, int, (OldCondition * condition), "pthread_cond_broadcast") {
    noteSignalInReplay(condition);
    return oldBroadcast.next<decltype(oldBroadcastEntry)>()(condition);
}

/// One thread gets another result than the others.
STOPLINE_EXPORT int pthread_barrier_wait(pthread_barrier_t* barrier) noexcept {
    constexpr std::uint8_t kBarrierValue = 0xfe; // no trace::ValueKind
    noteInReplay(barrier);
    std::int64_t result = STOPLINE_NEXT(pthread_barrier_wait)(barrier);
    if (isOrdered(STOPLINE_CALLER)) {
        exchangeThreadValue(kBarrierValue, result);
    }
    return static_cast<int>(result);
}
