#pragma once

#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/features/threads/stall_watch.h"

namespace stopline::preload {

/// A lock for a few instructions, which costs one atomic operation. Its release has no fence and so can miss
/// a new sleeper, which therefore looks again after a millisecond.
class BriefLock {
  public:
    void lock() {
        if (m_taken.exchange(1, std::memory_order_acquire) != 0) [[unlikely]] {
            awaitRelease();
        }
    }
    void unlock() {
        m_taken.store(0, std::memory_order_release);
        if (m_wanted.load(std::memory_order_relaxed)) [[unlikely]] {
            m_wanted = false;
            futexWake(m_taken);
        }
    }

  private:
    [[gnu::noinline]] void awaitRelease() {
        constexpr int kSpins = 200;
        constexpr std::int64_t kRoundNs = 1'000'000;
        for (int spins = 0; m_taken.load(std::memory_order_relaxed) != 0 || m_taken.exchange(1) != 0;) {
            if (spins < kSpins) {
                ++spins;
            } else {
                m_wanted = true;
                sleepWhile(m_taken, 1, kRoundNs);
            }
        }
    }

    std::atomic<std::uint32_t> m_taken{0};
    std::atomic<bool> m_wanted{false};
};

} // namespace stopline::preload
