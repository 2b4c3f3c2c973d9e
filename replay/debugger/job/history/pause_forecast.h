// Predicts how long the job will pause for a set, to compare that with the program's timers.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace stopline::replay {

/// HistoryKeeper owns the forecast. All sizes are those of the average rank's image.
class PauseForecast {
  public:
    using Time = std::chrono::nanoseconds;

    /// The forecast is optimistic about further bytes, because a pause that takes too long is ended in time.
    [[nodiscard]] Time expected(std::uint64_t bytes) const {
        constexpr std::uint64_t kBytesPerNs = 1;
        return m_pause + Time((bytes - std::min(bytes, m_bytes)) / kBytesPerNs);
    }
    void noteComplete(std::uint64_t bytes, Time pause) {
        m_bytes = bytes;
        m_pause = pause;
    }
    /// A set was given up after this time.
    void noteUnfinished(std::uint64_t bytes, Time pause) {
        m_pause = std::max(expected(bytes), 2 * pause);
        m_bytes = bytes;
    }
    /// Call it for each period without a set, so that one slow moment of the disk does not prevent all sets.
    void fade() {
        constexpr int kSteps = 10;
        m_pause -= m_pause / kSteps;
    }

  private:
    std::uint64_t m_bytes = 0;
    Time m_pause{0};
};

} // namespace stopline::replay
