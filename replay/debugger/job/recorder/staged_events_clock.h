#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace stopline::replay {

/// Decides when the recorder writes a rank's incomplete block of events. A rank can take an hour to fill a
/// block, and a history needs the events of its time even if the recorder is killed. RecordingJob has one for
/// each rank.
class StagedEventsClock {
  public:
    struct Fetch {
        std::chrono::milliseconds time; ///< It counts from the job's start.
        std::uint64_t events = 0;
        std::uint64_t firstStaged = 0;
        std::size_t ranks = 1;
    };

    /// True if the staged events of this fetch are to be written.
    [[nodiscard]] bool isDue(const Fetch& fetch) {
        using namespace std::chrono_literals;
        constexpr std::chrono::milliseconds kPeriod = 5s;
        constexpr std::chrono::milliseconds kPeriodPerRank = 50ms; // limits the recorder's work
        const auto longest = std::max(kPeriod, kPeriodPerRank * std::int64_t(fetch.ranks));
        const bool hasNewBlock = fetch.firstStaged > m_writtenEvents + 1;
        if (hasNewBlock) { // it has all events of the previous fetch
            m_writtenEvents = fetch.firstStaged - 1;
            m_writtenTime = m_fetchTime;
        }
        m_fetchTime = fetch.time;
        if (fetch.events <= m_writtenEvents ||
            fetch.time < m_writtenTime + std::min(longest, fetch.time / 10)) {
            return false;
        }
        m_writtenEvents = fetch.events;
        m_writtenTime = fetch.time;
        return true;
    }

  private:
    std::uint64_t m_writtenEvents = 0;
    std::chrono::milliseconds m_writtenTime{0};
    std::chrono::milliseconds m_fetchTime{0};
};

} // namespace stopline::replay
