#pragma once

#include "replay/debugger/job/stored/lone_ranks.h"

namespace stopline::replay {

/// Gives lone ranks other members than those with which they have begun. It must be held by a shared_ptr,
/// because each launch refers to it.
class SelectedRanks final : public LoneRanks, public std::enable_shared_from_this<SelectedRanks> {
  public:
    /// `source` must be able to launch each of the members.
    SelectedRanks(const std::shared_ptr<const LoneRanks>& source, std::vector<LoneRank> members)
        : m_source(sourceOf(source)), m_members(std::move(members)) {}

    /// The lone ranks from which these are selected, or else these themselves.
    [[nodiscard]] static std::shared_ptr<const LoneRanks>
    sourceOf(const std::shared_ptr<const LoneRanks>& ranks) {
        const auto* selected = dynamic_cast<const SelectedRanks*>(ranks.get());
        return selected != nullptr ? selected->m_source : ranks;
    }

    [[nodiscard]] std::vector<LoneRank> members() const override { return m_members; }
    [[nodiscard]] LaunchSpec launchOf(RankId rank) const override {
        LaunchSpec spec = m_source->launchOf(rank);
        spec.alone = shared_from_this();
        return spec;
    }
    void configureRank(RankId rank, agent::RankConfig& config) const override {
        m_source->configureRank(rank, config);
    }

  private:
    std::shared_ptr<const LoneRanks> m_source;
    std::vector<LoneRank> m_members;
};

} // namespace stopline::replay
