#pragma once

#include <atomic>
#include <sched.h>

namespace stopline::preload {

/// Holds a spin lock for a scope. The lock must be rarely contended, and never held across a blocking call.
/// It is not recursive.
class SpinGuard {
  public:
    explicit SpinGuard(std::atomic<bool>& lock) : m_lock(lock) {
        while (m_lock.exchange(true, std::memory_order_acquire)) {
            sched_yield();
        }
    }
    ~SpinGuard() { m_lock.store(false, std::memory_order_release); }
    SpinGuard(const SpinGuard&) = delete;
    SpinGuard& operator=(const SpinGuard&) = delete;

  private:
    std::atomic<bool>& m_lock;
};

} // namespace stopline::preload
