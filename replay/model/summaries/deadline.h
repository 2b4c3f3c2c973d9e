#pragma once

#include <chrono>

namespace stopline::replay {

/// Ends one slice of a long computation. Each `advance(Deadline)` makes some progress, even when the deadline
/// has passed, and returns true once the computation is complete.
class Deadline {
  public:
    /// The default deadline never passes.
    Deadline() = default;
    explicit Deadline(std::chrono::milliseconds fromNow) : m_end(Clock::now() + fromNow) {}
    /// Returns a deadline that is near enough to keep a window responsive.
    [[nodiscard]] static Deadline slice() { return Deadline(std::chrono::milliseconds(8)); }
    [[nodiscard]] bool passed() const { return Clock::now() >= m_end; }

  private:
    using Clock = std::chrono::steady_clock;
    Clock::time_point m_end = Clock::time_point::max();
};

} // namespace stopline::replay
