// The clock readings, random bytes, sleeps and inputs of a thread. A loop that waits for another thread
// without a lock makes any number of these steps, so a replay may have more or fewer of them than the log.
#pragma once

#include "tracelib/preload/features/threads/thread_order.h"

namespace stopline::preload {

// All of these need ThreadLog::servesThread().

/// Returns false if the process is a replay.
bool logThreadValue(std::uint8_t kind, std::int64_t value, std::span<const std::byte> bytes);
/// Returns false if the log lacks the step. It may have fewer bytes.
bool replayThreadValue(std::uint8_t kind, std::int64_t& value, std::span<std::byte> bytes);
/// Logs or replays a value after the system has answered. Returns true if the answer was replaced.
inline bool exchangeThreadValue(std::uint8_t kind, std::int64_t& value, std::span<std::byte> bytes = {},
                                std::size_t usedBytes = 0) {
    return !logThreadValue(kind, value, bytes.first(usedBytes)) && replayThreadValue(kind, value, bytes);
}
/// Call it after a sleep. A replay waits until the rank has made the calls that it had made live.
void keepPace(const void* caller);
/// A thread that sleeps more often than it did live gives a stalled replay no hope.
void beginReplayedSleep(const void* caller);

/// Call it when the thread has logged an input at this position of the call stream.
void logThreadInput(std::uint64_t position);
/// Returns the position of the thread's next input if that has this key. It is then LogUse::heldInput.
std::optional<std::uint64_t> replayThreadInput(std::uint64_t key);

/// Sleeps for the code at `caller`.
template <typename Sleep>
auto pacedSleep(const void* caller, Sleep sleep) {
    if (rank.replays() && threadLog.servesProgram()) {
        beginReplayedSleep(caller);
    }
    const auto result = static_cast<decltype(sleep())>(rank.programThreads.repeatableSleep(sleep));
    if (threadLog.servesProgram()) {
        keepPace(caller);
    }
    return result;
}

} // namespace stopline::preload
