#pragma once

#include <QString>
#include <QTimer>

#include <chrono>
#include <functional>
#include <set>

namespace stopline::replay {

/// Decides when the recorder fetches each rank. A small job is fetched rank by rank, and a large one host by
/// host, so that each host answers with one write. RecordingJob owns it.
class FetchRounds {
  public:
    /// Begins the fetch of a rank. It returns false if that rank cannot be fetched now.
    using Fetch = std::function<bool(std::int32_t rank)>;

    /// A batch of fetches, with the recorder's processor time since the previous one.
    struct Batch {
        std::size_t ranks = 0;
        std::chrono::microseconds work{0};
    };

    explicit FetchRounds(Fetch fetch);

    void setPeriod(std::chrono::milliseconds period) { m_period = period; }
    /// Starts the rounds, or adapts them to a job that has grown.
    void start(std::size_t jobSize);
    void stop() { m_timer.stop(); }
    void add(std::int32_t rank, const QString& host) { m_ranks.emplace(host, rank); }

    /// A round takes the period, or longer if the recorder would need more than a tenth of a core.
    [[nodiscard]] std::chrono::milliseconds restAfter(const Batch& batch) const;

  private:
    using Ranks = std::set<std::pair<QString, std::int32_t>>;

    void fetchBatch();

    Fetch m_fetch;
    std::chrono::milliseconds m_period{1000};
    std::size_t m_jobSize = 1;
    Ranks m_ranks; ///< Each entry is a host and one of its ranks.
    Ranks::const_iterator m_next = m_ranks.end();
    std::chrono::microseconds m_workBefore{0}; ///< This is the thread's processor time at the previous batch.
    QTimer m_timer;
};

} // namespace stopline::replay
