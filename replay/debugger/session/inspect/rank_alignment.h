// Compares where the ranks stand now with the shown rank.
#pragma once

#include "replay/debugger/session/api/uses.h"
#include "replay/model/summaries/alignment.h"

namespace stopline::replay {

/// A verb or a panel makes one for the ranks' present places.
class RankAlignment {
  public:
    using Access = Uses<RankApi, RecordingApi>;

    /// It must not outlive the timeline.
    explicit RankAlignment(Access session);

    /// False if the shown rank runs, or has made no MPI call. Then all answers are empty.
    [[nodiscard]] bool possible() const { return m_alignment.has_value(); }
    /// Call it until it is complete, before the other functions are used.
    bool advance(Deadline deadline);

    [[nodiscard]] const QVector<RankId>& earlier() const { return m_earlier; }
    [[nodiscard]] const QVector<RankId>& later() const { return m_later; }
    /// "ranks 1-3 are in an earlier iteration than rank 0"; empty if none of `ranks` is in another one.
    [[nodiscard]] QString driftText(const QVector<RankId>& ranks) const;
    /// Returns the nearest cut for TravelApi::bring(), without the ranks that are already there.
    [[nodiscard]] std::vector<std::optional<Place>> moves() const;
    /// See Alignment::isDecided().
    [[nodiscard]] bool isDecided() const { return !m_alignment || m_alignment->isDecided(); }

  private:
    RankId m_shown;
    Cut m_places;
    std::vector<std::optional<Moment>> m_moments; ///< They are indexed by rank.
    std::optional<Alignment> m_alignment;
    std::size_t m_compared = 0;
    QVector<RankId> m_earlier;
    QVector<RankId> m_later;
};

} // namespace stopline::replay
