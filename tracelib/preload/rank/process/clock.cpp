// CLOCK_MONOTONIC, read through the processor's time stamp counter where that is safe: 12 ns instead of 27.
//
// Safe means: the kernel itself uses the counter as its clock, or its host does for it and the counter never stops or changes
// its rate, and only one thread calls MPI (the state below has no lock). The rate is measured anew every few milliseconds from the kernel's clock, so that a
// correction of that clock is followed, and the counter is given up for good when it disagrees.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/rank/process/rank.h"

#include <ctime>
#include <unistd.h>

namespace stopline::preload {

constinit ClockAnchor clockAnchor{};

namespace {

int (*nextClock)(clockid_t, timespec*);

TimeNs kernelNow() {
    timespec now{};
    realClock(CLOCK_MONOTONIC, &now);
    return TimeNs{now.tv_sec} * 1'000'000'000 + now.tv_nsec;
}

__extension__ using Wide = unsigned __int128;

constexpr TimeNs kShortestInterval = 10'000'000; ///< between two anchors, for the rate to be good to some ppm
constexpr TimeNs kLongestTrust = 40'000'000;     ///< after that the kernel is asked again
constexpr TimeNs kGreatestError = 20'000;

enum class CounterUse : std::uint8_t { Unknown, Never, Measuring, Running };
CounterUse counterUse;

/// Both clocks at one moment; a pair with an interruption between is read again.
void readBoth(std::uint64_t& ticks, TimeNs& ns) {
    for (int i = 0; i < 8; ++i) {
        const std::uint64_t before = machine::readCycleCounter();
        ns = kernelNow();
        const std::uint64_t after = machine::readCycleCounter();
        ticks = before + (after - before) / 2;
        if (after - before < 5'000) {
            return;
        }
    }
}

bool kernelTrustsCounter() {
    char name[32];
    readText("/sys/devices/system/clocksource/clocksource0/current_clocksource", name, sizeof name);
    return machine::followsCycleCounter(name);
}

} // namespace

void findRealClock() {
    nextClock = STOPLINE_NEXT(clock_gettime);
}

int realClock(clockid_t clock, timespec* time) {
    return nextClock != nullptr ? nextClock(clock, time) : static_cast<int>(syscall(SYS_clock_gettime, clock, time));
}

TimeNs clockFromKernel() {
    if (rank.multiple || counterUse == CounterUse::Never) {
        return kernelNow();
    }
    if (counterUse == CounterUse::Unknown) {
        counterUse = kernelTrustsCounter() ? CounterUse::Measuring : CounterUse::Never;
        readBoth(clockAnchor.ticks, clockAnchor.ns);
        return clockAnchor.ns;
    }
    std::uint64_t ticks = 0;
    TimeNs ns = 0;
    readBoth(ticks, ns);
    const TimeNs elapsed = ns - clockAnchor.ns;
    if (elapsed < kShortestInterval) {
        return ns;
    }
    const std::uint64_t passed = ticks - clockAnchor.ticks;
    if (counterUse == CounterUse::Running && elapsed < 2 * kLongestTrust) {
        const TimeNs error = clockAnchor.timeAfter(passed) - ns;
        if (error > kGreatestError || error < -kGreatestError) {
            counterUse = CounterUse::Never;
            clockAnchor.trustTicks = 0;
            return ns;
        }
    }
    clockAnchor.scale = static_cast<std::uint64_t>((static_cast<Wide>(elapsed) << 32) / passed);
    clockAnchor.trustTicks = static_cast<std::uint64_t>((static_cast<Wide>(kLongestTrust) << 32) / clockAnchor.scale);
    clockAnchor.ticks = ticks;
    clockAnchor.ns = ns;
    counterUse = CounterUse::Running;
    return ns;
}

} // namespace stopline::preload
