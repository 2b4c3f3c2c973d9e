#pragma once

#include "replay/model/timeline/place.h"

#include <memory>
#include <span>
#include <vector>

namespace stopline::replay {

/// An event of one rank.
struct RankEvent {
    RankId rank{-1};
    std::uint64_t event = 0;
};

/// A vector clock per rank, with its history, so that any passed event can be the source of an edge. RmaWalk
/// owns it.
class RankClocks {
  public:
    /// For each rank, a clock holds its latest event that happened before.
    using Clock = std::vector<std::uint64_t>;
    using SharedClock = std::shared_ptr<const Clock>;

    explicit RankClocks(std::size_t ranks);

    /// Notes that the rank is now at this event.
    void pass(RankId rank, std::uint64_t event) { state(rank).passed = event; }
    [[nodiscard]] std::uint64_t passed(RankId rank) const {
        return m_ranks[std::size_t(rank.value())].passed;
    }
    /// Returns the latest event of `other` that happened before the rank's current one.
    [[nodiscard]] std::uint64_t known(RankId rank, RankId other) const;
    [[nodiscard]] bool knows(RankId rank, RankEvent what) const {
        return what.event != 0 && known(rank, what.rank) >= what.event;
    }
    /// Returns all that happened before some of these events. Those that have not been passed are left out.
    [[nodiscard]] SharedClock unite(std::span<const RankEvent> sources) const;
    /// These return whether the rank has learnt anything.
    bool learn(RankId rank, const SharedClock& clock);
    bool learn(RankId rank, RankEvent source);
    [[nodiscard]] std::size_t bytes() const { return m_bytes; }

  private:
    struct Change {
        std::uint64_t event;
        SharedClock clock; ///< Its entry for the rank itself may lag.
    };
    struct State {
        std::uint64_t passed = 0;
        std::vector<Change> changes;
    };
    State& state(RankId rank) { return m_ranks[std::size_t(rank.value())]; }

    std::vector<State> m_ranks;
    std::size_t m_bytes = 0;
};

} // namespace stopline::replay
