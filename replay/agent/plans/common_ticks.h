// An agent takes a core from its rank, and the other ranks soon wait for that one. Routine work therefore
// happens at multiples of its period in the time of day, so that the delays of all ranks overlap.
#pragma once

#include <chrono>
#include <cstdint>
#include <utility>

namespace stopline::agent {

/// Rounded up, so that a wait of this length does not end before the tick.
[[nodiscard]] inline std::chrono::milliseconds untilCommonTick(std::chrono::milliseconds period) {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    return std::chrono::ceil<std::chrono::milliseconds>(period - now % period);
}

/// A message wakes the debugger, which then takes a core too. So a routine report leaves out numbers that
/// merely grow while the rank runs. They follow at a later tick.
enum class Report : std::uint8_t { Exact, Routine };

/// Tells its owner when such a period has begun.
class CommonTicks {
  public:
    explicit CommonTicks(std::chrono::milliseconds period) : m_period(period) {}

    /// True at the first call in each period.
    [[nodiscard]] bool takeTick() {
        const std::int64_t tick = std::chrono::system_clock::now().time_since_epoch() / m_period;
        return std::exchange(m_tick, tick) != tick;
    }

  private:
    std::chrono::milliseconds m_period;
    std::int64_t m_tick = 0;
};

} // namespace stopline::agent
