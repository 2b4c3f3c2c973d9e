#pragma once

#include "replay/job/stored/lone_ranks.h"

namespace stopline::replay {

/// Lone ranks without one that has turned out to be unusable.
class RemainingRanks final : public LoneRanks, public std::enable_shared_from_this<RemainingRanks> {
  public:
    /// `all` must have another member.
    RemainingRanks(std::shared_ptr<const LoneRanks> all, RankId lost) : m_all(std::move(all)), m_lost(lost) {}

    [[nodiscard]] std::vector<LoneRank> members() const override {
        std::vector<LoneRank> ranks = m_all->members();
        std::erase_if(ranks, [this](const LoneRank& one) { return one.rank == m_lost; });
        return ranks;
    }
    [[nodiscard]] LaunchSpec launchOf(RankId rank) const override {
        LaunchSpec spec = m_all->launchOf(rank);
        spec.alone = shared_from_this();
        return spec;
    }
    void configureRank(RankId rank, agent::RankConfig& config) const override {
        m_all->configureRank(rank, config);
    }

  private:
    std::shared_ptr<const LoneRanks> m_all;
    RankId m_lost;
};

} // namespace stopline::replay
