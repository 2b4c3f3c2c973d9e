#pragma once

#include "tracelib/preload/features/threads/stall_watch.h"
#include "tracelib/preload/rank/process/rank.h"

namespace stopline::preload {

/// A lock whose waiters give up if its holder does not change. ThreadOrder has one, which is the lock of
/// CallTurn.
class PatientLock {
  public:
    /// Returns false after about `patienceMs` in which the debugger has not held the process.
    bool lock(std::uint32_t patienceMs) {
        constexpr int kSpins = 200;
        constexpr std::int64_t kMillisecond = 1'000'000;
        constexpr std::uint32_t kRoundMs = 10;
        for (int spin = 0; spin < kSpins; ++spin) {
            if (std::uint32_t free = kFree; m_state.load(std::memory_order_relaxed) == kFree &&
                                            m_state.compare_exchange_strong(free, kTaken)) {
                return true;
            }
        }
        for (std::uint32_t waited = 0; m_state.exchange(kWanted) != kFree;) {
            if (waited >= patienceMs) {
                return false;
            }
            const std::uint32_t releases = m_releases.load();
            sleepWhile(m_state, kWanted, kRoundMs * kMillisecond);
            waited = m_releases.load() != releases || rank.holder.load() != 0 ? 0 : waited + kRoundMs;
        }
        return true;
    }
    void unlock() {
        if (m_state.exchange(kFree) == kWanted) {
            ++m_releases;
            futexWake(m_state);
        }
    }
    [[nodiscard]] bool isTaken() const { return m_state.load() != kFree; }

  private:
    static constexpr std::uint32_t kFree = 0;
    static constexpr std::uint32_t kTaken = 1;
    static constexpr std::uint32_t kWanted = 2;

    std::atomic<std::uint32_t> m_state{kFree};
    std::atomic<std::uint32_t> m_releases{0}; ///< This counts the releases that a thread was waiting for.
};

} // namespace stopline::preload
