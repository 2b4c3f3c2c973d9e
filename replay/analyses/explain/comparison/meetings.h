#pragma once

#include "replay/analyses/explain/inquest/inquest.h"
#include "replay/model/source_versions/source_versions.h"

namespace stopline::replay {

/// Corresponding times of two runs: their starts, the collectives of all ranks that both make, and their
/// ends.
class Meetings {
  public:
    /// Has only the starts and the ends as meetings.
    Meetings() = default;
    Meetings(const RecordingApi& bad, const RecordingApi& good);

    /// The start has the number 0.
    [[nodiscard]] std::size_t end() const { return m_collectives.size() + 1; }
    [[nodiscard]] std::size_t firstAfter(parting::Run run, RankId rank, std::uint64_t event) const;
    /// Returns 0 for the start and the end.
    [[nodiscard]] std::uint64_t eventOf(std::size_t meeting, parting::Run run, RankId rank) const;

  private:
    /// The begin events of the collectives, by rank.
    std::vector<parting::Both<std::vector<std::uint64_t>>> m_collectives;
};

} // namespace stopline::replay
