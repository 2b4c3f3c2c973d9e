// The clocks of libc and MPI_Wtime.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/entry/libc/library_load.h"
#include "tracelib/preload/entry/stages/program_values.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/rank/process/rank.h"
#include "tracelib/preload/rank/python/collector.h"

#include <bit>
#include <sys/time.h>
#include <unistd.h>

using namespace stopline::preload;
using stopline::trace::ValueKind;

namespace {

decltype(&gettimeofday) nextDay;
std::clock_t (*nextProcessor)();

constexpr std::int64_t kNsPerSecond = 1'000'000'000;

/// Reads a clock for the code at `caller`.
template <typename Now>
std::int64_t clockValue(ValueKind kind, const void* caller, Now now) {
    if (readingsConcern(caller) && !awaitsInterpreter(caller) && !isInTimedCollection(caller)) {
        return valueOf(kind, now);
    }
    // A thread that reads before the first replayed value keeps the system's clock, see toProgramClock().
    const bool unshiftedYet = valueLog.following.on && !clocksAreShifted();
    return unshiftedYet || usesShiftedClocks(caller) ? toProgramClock(kind, now()) : now();
}

double valueOfWtime(double (*now)()) {
    if (rank.replays()) { // MPI may never have been initialised
        now = [] { return static_cast<double>(clockNow()) / kNsPerSecond; };
    }
    const auto bits = [now] { return std::bit_cast<std::int64_t>(now()); };
    if (!valuesConcernHere() && !threadValuesConcernHere()) {
        return thread.depth != 0 ? now() : std::bit_cast<double>(toProgramClock(ValueKind::Wtime, bits()));
    }
    return std::bit_cast<double>(valueOf(ValueKind::Wtime, bits));
}

} // namespace

void stopline::preload::findClocks() {
    findRealClock();
    nextDay = STOPLINE_NEXT(gettimeofday);
    nextProcessor = STOPLINE_NEXT(clock);
}

STOPLINE_EXPORT int clock_gettime(clockid_t clock, timespec* time) noexcept {
    const ValueKind kind = kindOfClock(clock);
    if (time == nullptr || kind == ValueKind::None || thread.depth != 0) {
        return realClock(clock, time);
    }
    int result = 0;
    const std::int64_t ns = clockValue(kind, __builtin_return_address(0), [&] {
        result = realClock(clock, time);
        return result == 0 ? time->tv_sec * kNsPerSecond + time->tv_nsec : -1;
    });
    if (ns == -1) {
        return result != 0 ? result : realClock(clock, time); // it failed, and does so again
    }
    time->tv_sec = ns / kNsPerSecond;
    time->tv_nsec = ns % kNsPerSecond;
    return 0;
}

/// Only the data log has it. It is shifted like the other clocks, because deadlines are computed from it.
STOPLINE_EXPORT int timespec_get(timespec* time, int base) noexcept {
    const void* caller = __builtin_return_address(0);
    const auto read = [&] {
        const int result = STOPLINE_NEXT(timespec_get)(time, base);
        if (result == TIME_UTC && usesShiftedClocks(caller)) {
            const std::int64_t ns =
                toProgramClock(kindOfClock(CLOCK_REALTIME), time->tv_sec * kNsPerSecond + time->tv_nsec);
            *time = {ns / kNsPerSecond, ns % kNsPerSecond};
        }
        return result;
    };
    return isMainThread() || threadLog.servesThread()
               ? static_cast<int>(InputCall("timespec_get").run(read, Filled::object(time)))
               : read();
}

STOPLINE_EXPORT time_t time(time_t* result) noexcept {
    const auto now = [] {
        timespec time{};
        // As libc's own, it must not be ahead of the time stamps of files.
        realClock(CLOCK_REALTIME_COARSE, &time);
        return static_cast<std::int64_t>(time.tv_sec);
    };
    const std::int64_t seconds = clockValue(ValueKind::Time, __builtin_return_address(0), now);
    if (result != nullptr) {
        *result = static_cast<time_t>(seconds);
    }
    return static_cast<time_t>(seconds);
}

#if __GLIBC_PREREQ(2, 31)
using TimeZone = void;
#else
using TimeZone = struct timezone;
#endif
STOPLINE_EXPORT int gettimeofday(timeval* time, TimeZone* zone) noexcept {
    const auto ask = [&] {
        return nextDay != nullptr ? nextDay(time, zone)
                                  : static_cast<int>(syscall(SYS_gettimeofday, time, zone));
    };
    if (mayBeNull(time) == nullptr || thread.depth != 0) {
        return ask();
    }
    const std::int64_t us = clockValue(ValueKind::Day, __builtin_return_address(0), [&] {
        ask();
        return time->tv_sec * std::int64_t{1'000'000} + time->tv_usec;
    });
    if (zone != nullptr) {
        timeval unused{};
        if (nextDay != nullptr) {
            nextDay(&unused, zone);
        }
    }
    time->tv_sec = us / 1'000'000;
    time->tv_usec = us % 1'000'000;
    return 0;
}

STOPLINE_EXPORT std::clock_t clock() noexcept {
    const auto now = [] {
        if (nextProcessor != nullptr) {
            return static_cast<std::int64_t>(nextProcessor());
        }
        timespec time{};
        return realClock(CLOCK_PROCESS_CPUTIME_ID, &time) == 0
                   ? static_cast<std::int64_t>(time.tv_sec) * CLOCKS_PER_SEC +
                         time.tv_nsec / (kNsPerSecond / CLOCKS_PER_SEC)
                   : -1;
    };
    return static_cast<std::clock_t>(clockValue(ValueKind::Processor, __builtin_return_address(0), now));
}

STOPLINE_EXPORT double MPI_Wtime() {
    const LibraryScope scope;
    static double (*next)() = nullptr;
    if (next == nullptr) {
        next = reinterpret_cast<decltype(next)>(nextDefinition("PMPI_Wtime"));
        if (next == nullptr) {
            return 0;
        }
    }
    return valueOfWtime(next);
}
STOPLINE_EXPORT double PMPI_Wtime() __attribute__((alias("MPI_Wtime")));
