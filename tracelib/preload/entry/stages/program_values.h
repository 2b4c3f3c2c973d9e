// The stages of a clock reading or of random bytes: the data log, the value log that is followed, and the
// system. Other threads than the main one have their values only in their own streams of the data log.
#pragma once

#include "tracelib/preload/features/threads/thread_inputs.h"
#include "tracelib/preload/logs/values/values.h"

#include <sys/types.h>
#include <utility>

namespace stopline::preload {

/// Returns true in another thread than the main one, if its values are logged now.
bool threadValuesConcernHere();
/// Returns true if the code at `caller` must use valueOf() and randomBytes(), in any thread.
bool readingsConcern(const void* caller);
/// Returns true if the code at `caller` belongs to the interpreter, and the thread lacks its lock. A thread
/// that waits for a lock of Python reads the clock any number of times, and no script sees that.
bool awaitsInterpreter(const void* caller);
/// Does the work of valueOf() outside the main thread.
std::int64_t threadValueOf(trace::ValueKind kind, std::int64_t system);

/// Sets `value` and `bytes` from the data log if that is replayed. Otherwise it returns false, and logValue()
/// must follow.
bool replayValue(trace::ValueKind kind, std::int64_t& value, std::span<std::byte> bytes = {});
void logValue(trace::ValueKind kind, std::int64_t value, std::span<const std::byte> bytes = {});

/// Returns the recorded value of an integer kind or, where there is none, `now()`.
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

/// Supplies the recorded random bytes or, where there are none, those of `ask`. Returns the result of that
/// call.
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
