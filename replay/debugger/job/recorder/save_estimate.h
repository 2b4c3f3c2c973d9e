// Predicts how long the flight recorder needs for a save.
#pragma once

#include "replay/debugger/job/recorder/flight_options.h"

#include <map>

namespace stopline::replay {

/// FlightRecorder owns it, and keeps the sizes of the ranks up to date.
class SaveEstimate {
  public:
    struct RankSize {
        quint64 memoryBytes = 0;
        quint64 checkpoints = 0;
        quint64 logBytes = 0;
    };

    explicit SaveEstimate(const FlightOptions& options) : m_choice(options.ranks), m_listed(options.listed) {}

    [[nodiscard]] RankSize& sizeOf(int rank) { return m_sizes[rank]; }
    /// A save that was slower than the assumed rate lowers that rate.
    void onSaved(quint64 bytes, std::chrono::milliseconds took);
    /// Where the ranks are chosen at the time of the save, it assumes the largest.
    [[nodiscard]] std::chrono::milliseconds duration() const;

  private:
    /// This rate is cautious for one writer on a busy shared file system.
    static constexpr double kAssumedBytesPerSecond = 100e6;

    FlightOptions::Ranks m_choice;
    std::vector<int> m_listed;
    std::map<int, RankSize> m_sizes;
    double m_bytesPerSecond = kAssumedBytesPerSecond;
};

} // namespace stopline::replay
