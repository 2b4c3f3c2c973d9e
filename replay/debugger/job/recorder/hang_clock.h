// Measures for how long a job has made no progress by its own fault.
#pragma once

#include <QElapsedTimer>

#include <chrono>

namespace stopline::replay {

/// `stopline record` owns it, and calls observe() once in each kPeriod.
class HangClock {
  public:
    static constexpr std::chrono::milliseconds kPeriod{500};

    /// Call it in each period, with the job's count of events. The time starts again after the recorder has
    /// been blocked or suspended, since its count is then old. It also does while the job's output is not
    /// read.
    std::chrono::milliseconds observe(quint64 events);
    void restart() { m_still = {}; }

  private:
    QElapsedTimer m_sinceLook;
    std::chrono::milliseconds m_still{};
    quint64 m_events = 0;
};

} // namespace stopline::replay
