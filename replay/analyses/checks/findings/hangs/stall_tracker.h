#pragma once

#include "replay/analyses/checks/findings/evidence/evidence.h"

#include <QDeadlineTimer>
#include <QElapsedTimer>

namespace stopline::replay {

/// Watches the event counters of a running job, and tells when a search for a deadlock is worth its cost.
/// CheckRun and ExecutionEvidence own theirs.
class StallTracker {
  public:
    /// Time in one call after which a rank counts as stuck there.
    static constexpr qint64 kStuckMs = 800;

    StallTracker() { m_clock.start(); }
    /// `waits` is true if the rank runs and is inside an MPI call.
    void observe(RankId rank, EventIndex event, bool waits);
    /// Notes how often the rank's open poll has failed. Returns true if that number has grown lately.
    [[nodiscard]] bool stillPolls(RankId rank, std::uint64_t failures);
    /// Returns true if some rank has a poll open, however long ago it last failed.
    [[nodiscard]] bool anyPolls() const;
    /// Returns how long the rank has been seen to wait at this event.
    [[nodiscard]] qint64 waitedMs(RankId rank, EventIndex event) const;
    [[nodiscard]] bool allStuck() const;
    /// Returns true if ranks have become stuck since the last call that returned true.
    [[nodiscard]] bool takeNews();

  private:
    struct Rank {
        EventIndex event{0};
        qint64 lastSeen = -1; ///< It is -1 if the rank did not wait then.
        qint64 waited = 0;
    };
    struct Polls {
        std::uint64_t failures = 0;
        QDeadlineTimer recent{0};
        qint64 grewAt = 0;
    };
    QElapsedTimer m_clock;
    std::map<RankId, Polls> m_polls;
    std::vector<std::optional<Rank>> m_ranks; ///< It is indexed by rank; empty until it is observed.
    bool m_news = false;
};

} // namespace stopline::replay
