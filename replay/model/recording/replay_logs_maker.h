#pragma once

#include "replay/model/order/replay_logs.h"

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

namespace stopline::replay {

/// Makes the order logs of all ranks in short steps, between which the timeline may grow.
/// Recording::replayLogsMaker() creates it for the caller. Do not call step() again after it has returned the
/// logs.
class ReplayLogsMaker {
  public:
    /// Everything that these members refer to must outlive the maker. The spans are indexed by rank, and may
    /// be empty.
    struct Sources {
        const Timeline& timeline;
        std::span<const OrderEntries> planned;
        std::span<const FoundRaces> races;
    };

    /// `logs` has no ranks yet. A rank with an element in `enough` may get a partial log that includes that
    /// event.
    ReplayLogsMaker(Sources sources, ReplayLogs logs, std::vector<std::uint64_t> enough);

    /// Returns the logs after the last step, and null before.
    std::shared_ptr<const ReplayLogs> step();
    /// Returns the rank whose log is being made.
    [[nodiscard]] int rank() const { return int(m_logs.ranks.size()); }

  private:
    void beginRank(std::size_t rank);

    Sources m_sources;
    ReplayLogs m_logs;
    std::vector<std::uint64_t> m_enough;
    std::unique_ptr<OrderLogMaker> m_maker;
};

} // namespace stopline::replay
