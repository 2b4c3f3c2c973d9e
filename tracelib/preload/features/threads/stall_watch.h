// Tells whether the threads of a replay wait for each other. That happens when the program has left the
// logged order, for instance after a data race.
#pragma once

#include "tracelib/format/logs/thread_log.h"

namespace stopline::preload {

/// Waits while `word` is `value`, at most `timeoutNs`. Python's lock is free meanwhile, because the awaited
/// thread may need it.
void sleepWhile(std::atomic<std::uint32_t>& word, std::uint32_t value, std::int64_t timeoutNs);

/// Looks at the states of the other threads while one waits. ThreadOrder owns it, and all waiting threads
/// share it.
class StallWatch {
  public:
    static constexpr std::int64_t kLookNs = 20'000'000;

    /// Says whether the calling thread waits for the log's order, even while it polls.
    void setWaiting(bool waits);
    /// Call it at least every kLookNs while waiting. `progress` changes with every step and call. With
    /// `impatient`, threads that compute count as well, after a second.
    bool isStalled(std::uint64_t progress, bool impatient);
    /// Call it when the debugger holds the process.
    void reset() { m_idleness = m_looks = 0; }
    /// Returns the time without progress, even if threads have been running.
    [[nodiscard]] std::int64_t waitedNs() const { return m_looks * kLookNs; }

  private:
    /// The states are in rising order of the hope that they give.
    enum class Activity : std::uint8_t { Blocked, Sleeping, Running, Stopped };
    static Activity activityOf(int tid);
    [[nodiscard]] Activity busiestOther() const;

    std::atomic<int> m_waiting[trace::kThreadSlots] = {}; ///< These are thread ids.
    std::atomic<std::int64_t> m_lookedAt{0};
    std::atomic<std::uint64_t> m_progress{0};
    std::atomic<unsigned> m_idleness{0};
    std::atomic<unsigned> m_looks{0};
};

} // namespace stopline::preload
