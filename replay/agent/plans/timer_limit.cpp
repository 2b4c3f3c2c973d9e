#include "replay/agent/plans/timer_limit.h"

#include "gdbmi/base/process/descriptors.h"

#include <algorithm>
#include <climits>
#include <span>

namespace stopline::agent {

using trace::ProgramTimer;
using trace::TimerKind;

namespace {

bool isTimerDescriptor(pid_t rank, std::uint64_t descriptor) {
    return descriptor <= INT_MAX &&
           process::descriptorTarget(rank, int(descriptor)) == "anon_inode:[timerfd]";
}

/// A pause takes at most half of the time that the program can spare. The other half is for ending the pause,
/// and for a step that is slower than the recent ones.
TimeNs limitOfTimer(const ProgramTimer& timer, TimeNs beginNs) {
    static constexpr TimeNs kLongest = TimeNs{1} << 60; // the program can overwrite the table
    const auto valueOf = [](const std::atomic<TimeNs>& field) {
        return std::clamp<TimeNs>(field.load(), 0, kLongest);
    };
    const TimeNs length = valueOf(timer.lengthNs);
    const TimeNs interval = valueOf(timer.intervalNs);
    const TimeNs armed = valueOf(timer.armedNs);
    if (length == 0) {
        return TimerLimit::kNever;
    }
    const TimeNs spare = length - std::min(valueOf(timer.neededNs), length);
    TimeNs expiry = armed + length;
    TimeNs ended = valueOf(timer.endedNs);
    if (ended == 0 && expiry <= beginNs && interval != 0) {
        expiry += ((beginNs - expiry) / interval + 1) * interval;
        return beginNs + (expiry - beginNs) / 2;
    }
    if (ended == 0 && expiry <= beginNs) {
        ended = expiry;
    }
    if (ended != 0) {
        const bool isForgotten = beginNs - ended > std::max(length, trace::TimerTable::kRememberedNs);
        return isForgotten ? TimerLimit::kNever : beginNs + spare / 2;
    }
    // A program that restarts a timer has made progress. A watchdog thread sleeps again without that.
    const TimeNs from = timer.kind() == TimerKind::ThreadWait ? beginNs : std::max(beginNs, armed);
    return from + std::min(expiry - from, spare) / 2;
}

} // namespace

TimerLimit TimerLimit::of(const trace::TimerTable& table, pid_t rank, TimeNs beginNs) {
    TimerLimit limit;
    for (const ProgramTimer& timer :
         std::span(table.slots, std::min(table.used.load(), trace::TimerTable::kSlots))) {
        const TimeNs endNs = limitOfTimer(timer, beginNs);
        if (endNs < limit.endNs &&
            (timer.kind() != TimerKind::Descriptor || isTimerDescriptor(rank, timer.id()))) {
            limit = {.endNs = endNs, .timer = timer.kind()};
        }
    }
    return limit;
}

std::string TimerLimit::timerText() const {
    switch (timer) {
    case TimerKind::Alarm:
        return "an alarm";
    case TimerKind::Posix:
        return "a timer of timer_create";
    case TimerKind::Descriptor:
        return "a timerfd";
    case TimerKind::ThreadWait:
        return "a thread's sleep or timed wait";
    case TimerKind::None:
        break;
    }
    return "a timer";
}

} // namespace stopline::agent
