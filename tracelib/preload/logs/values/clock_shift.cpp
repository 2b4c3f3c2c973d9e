#include "tracelib/preload/logs/values/clock_shift.h"

#include "tracelib/preload/logs/values/values.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <atomic>
#include <bit>

namespace stopline::preload {

using trace::ValueKind;

namespace {

constexpr std::int64_t kSecondNs = 1'000'000'000;
constexpr std::size_t kClockKinds = static_cast<std::size_t>(ValueKind::Processor) + 1;

constinit std::atomic<bool> shifted{false};
/// By source: the main thread's clock minus the system's, in ns.
constinit std::atomic<std::int64_t> shifts[kClockKinds] = {};
/// By kind. No later reading may be smaller.
std::int64_t lastReplayed[kClockKinds];

/// A thread's shift changes with every value that is replayed to it. Without those, it keeps the main
/// thread's shift at its first reading, so that its clock never jumps.
struct ThreadShifts {
    std::int64_t ns[kClockKinds];
    bool known[kClockKinds];
};
__thread ThreadShifts threadShifts __attribute__((tls_model("initial-exec")));

/// Kinds that read the same clock share one shift.
std::size_t sourceOf(ValueKind kind) {
    if (kind == ValueKind::Time || kind == ValueKind::Day || kind == kindOfClock(CLOCK_REALTIME_COARSE)) {
        kind = kindOfClock(CLOCK_REALTIME);
    } else if (kind == kindOfClock(CLOCK_MONOTONIC_COARSE)) {
        kind = kindOfClock(CLOCK_MONOTONIC);
    }
    return static_cast<std::size_t>(kind);
}

std::int64_t unitNs(ValueKind kind) {
    if (kind == ValueKind::Time) {
        return kSecondNs;
    }
    return kind == ValueKind::Day || kind == ValueKind::Processor ? 1000 : 1;
}

std::int64_t shiftOf(ValueKind kind) {
    const std::size_t source = sourceOf(kind);
    if (isMainThread()) {
        return shifts[source];
    }
    if (!threadShifts.known[source] && kind != kindOfClock(CLOCK_THREAD_CPUTIME_ID)) {
        threadShifts.ns[source] = shifts[source];
        threadShifts.known[source] = true;
    }
    return threadShifts.ns[source];
}

/// time() has whole seconds, but its shift has not.
std::int64_t systemNs(ValueKind kind, std::int64_t system) {
    if (timespec now{}; kind == ValueKind::Time && realClock(CLOCK_REALTIME_COARSE, &now) == 0) {
        return now.tv_sec * kSecondNs + now.tv_nsec;
    }
    return system * unitNs(kind);
}

} // namespace

bool clocksAreShifted() {
    return shifted.load(std::memory_order_relaxed);
}

void noteReplayedClock(ValueKind kind, std::int64_t recorded, std::int64_t system) {
    std::int64_t shift = shiftOf(kind);
    if (kind == ValueKind::Wtime) {
        const double seconds = std::bit_cast<double>(recorded) - std::bit_cast<double>(system);
        shift = static_cast<std::int64_t>(seconds * 1e9);
    } else {
        // A coarse clock moves the shift only as far as it must.
        const std::int64_t least = recorded * unitNs(kind) - systemNs(kind, system);
        shift = std::clamp(shift, least, least + unitNs(kind) - 1);
    }
    if (isMainThread()) {
        shifts[sourceOf(kind)].store(shift, std::memory_order_relaxed);
        lastReplayed[static_cast<std::size_t>(kind)] = recorded;
    } else {
        threadShifts.ns[sourceOf(kind)] = shift;
    }
    shifted.store(true, std::memory_order_relaxed);
}

std::int64_t toProgramClock(ValueKind kind, std::int64_t system) {
    const std::int64_t shift = shiftOf(kind);
    if (shift == 0 || system == -1) {
        return system;
    }
    const std::int64_t value =
        kind == ValueKind::Wtime
            ? std::bit_cast<std::int64_t>(std::bit_cast<double>(system) + static_cast<double>(shift) * 1e-9)
            : (systemNs(kind, system) + shift) / unitNs(kind);
    // The bits of positive doubles are ordered like their values.
    return isMainThread() ? std::max(value, lastReplayed[static_cast<std::size_t>(kind)]) : value;
}

timespec toSystemClock(clockid_t clock, timespec deadline) {
    constexpr std::int64_t kFarFuture = INT64_MAX / kSecondNs / 2;
    if (kindOfClock(clock) == ValueKind::None || deadline.tv_sec < 0 || deadline.tv_sec > kFarFuture ||
        deadline.tv_nsec < 0 || deadline.tv_nsec >= kSecondNs) {
        return deadline;
    }
    const std::int64_t ns = std::max<std::int64_t>(0, deadline.tv_sec * kSecondNs + deadline.tv_nsec -
                                                          shiftOf(kindOfClock(clock)));
    return {ns / kSecondNs, ns % kSecondNs};
}

} // namespace stopline::preload
