// The stages of a clock reading or of random bytes: the data log, the value log that is followed, and the
// system. Other threads than the main one have their values only in their own streams of the data log.
#pragma once

#include "tracelib/preload/features/threads/thread_inputs.h"
#include "tracelib/preload/logs/values/values.h"

#include <sys/types.h>
#include <utility>

namespace stopline::preload {

/// True in another thread than the main one, if its values are logged now.
bool threadValuesConcernHere();
/// True if the code at `caller` must use valueOf() and randomBytes(), in any thread.
bool readingsConcern(const void* caller);
/// A thread that waits for a lock of Python reads the clock any number of times, and no script sees that.
bool awaitsInterpreter(const void* caller);
/// valueOf() outside the main thread.
std::int64_t threadValueOf(trace::ValueKind kind, std::int64_t system);

/// Where the data log is replayed: sets `value` and `bytes` from it. Otherwise false, and logValue() must
/// follow.
bool replayValue(trace::ValueKind kind, std::int64_t& value, std::span<std::byte> bytes = {});
void logValue(trace::ValueKind kind, std::int64_t value, std::span<const std::byte> bytes = {});

/// The value of an integer kind: the recorded one or, where there is none, `now()`.
template <typename Now>
std::int64_t valueOf(trace::ValueKind kind, Now now) {
    if (!isMainThread()) {
        return threadValueOf(kind, now());
    }
    const StepScope scope;
    valueLog.busy = true;
    std::int64_t value = now();
    if (replayValue(kind, value)) {
        valueLog.busy = false;
        return value;
    }
    if (isGiven(kind)) {
        const std::int64_t system = std::exchange(value, takeGiven());
        if (isClock(kind)) {
            noteReplayedClock(kind, value, system);
        }
    } else if (isClock(kind)) {
        value = toProgramClock(kind, value);
    }
    logValue(kind, value);
    valueLog.busy = false;
    return value;
}

/// Random bytes: those recorded or, where there are none, what `ask` answers. Returns what it returned.
ssize_t randomBytes(void* buffer, std::size_t length,
                    ssize_t (*ask)(void* context, void* buffer, std::size_t length), void* context);
template <typename Ask>
ssize_t randomBytes(void* buffer, std::size_t length, Ask ask) {
    return randomBytes(
        buffer, length,
        [](void* context, void* to, std::size_t bytes) { return (*static_cast<Ask*>(context))(to, bytes); },
        &ask);
}

} // namespace stopline::preload
