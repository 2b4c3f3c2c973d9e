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
///
/// A clock consists of a table for all ranks, and of the few entries that are later than that table. The
/// members of a large collective share one table, so their messages cost nothing for the other ranks.
class RankClocks {
  public:
    /// For each rank, a clock holds its latest event that happened before.
    struct Clock;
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
    [[nodiscard]] SharedClock unite(std::span<const RankEvent> sources);
    void learn(RankId rank, const SharedClock& clock);
    void learn(RankId rank, RankEvent source);
    [[nodiscard]] std::size_t bytes() const { return m_bytes; }

  private:
    struct Table;
    using SharedTable = std::shared_ptr<const Table>;
    struct Entry;
    struct Change {
        std::uint64_t event;
        SharedClock clock; ///< Its entry for the rank itself may lag.
    };
    struct State {
        std::uint64_t passed = 0;
        std::vector<Change> changes;
    };
    State& state(RankId rank) { return m_ranks[std::size_t(rank.value())]; }

    /// Returns the latest of the tables and the entries for each rank.
    [[nodiscard]] Clock combine(std::vector<SharedTable> tables, std::vector<Entry> entries);
    [[nodiscard]] SharedTable newTable(std::span<const SharedTable> sources, std::span<const Entry> entries);

    std::vector<State> m_ranks;
    SharedTable m_zeros;
    SharedTable m_lastUnion; ///< Many ranks in a row need the union of the same tables.
    std::uint64_t m_tables = 0;
    std::size_t m_bytes = 0;
};

} // namespace stopline::replay
