#pragma once

#include "replay/model/timeline/timeline.h"
#include "tracelib/reader/start_state.h"

#include <map>
#include <set>
#include <tuple>

namespace stopline::replay {

/// Counts the messages of a dropped history for which a HistoryStart has no room, as in a program with ever
/// new tags. Matching needs only the difference between the sends and the receives of a channel, and that is
/// mostly 0. The Recording owns it.
class DroppedMessages {
  public:
    /// The starts of the ranks' histories, null where nothing is missing.
    using Starts = std::vector<std::unique_ptr<trace::StartState>*>;

    /// Moves each rank's start from the first event of `timeline` to the one in `first`.
    void advance(const Timeline& timeline, const std::vector<EventIndex>& first, const Starts& starts);
    /// Returns true if the rank's start is complete only together with these counts.
    [[nodiscard]] bool concerns(RankId rank) const { return m_ranks.contains(rank); }
    /// Passes the counts to a timeline, which must have its communicators and no events yet.
    void tell(Timeline& timeline) const;

  private:
    /// Takes the counts that no open request or probe can still change.
    void takeSettled(const Timeline& timeline, RankId rank, trace::StartState& start);

    struct Balance {
        RankId rank;              ///< This is one end of the channel.
        trace::StartCount named;  ///< This is the channel, as that rank names it.
        std::int64_t surplus = 0; ///< This is how many more calls that rank has made than the other end.
    };
    /// The key is the communicator id, the source, the destination and the tag.
    std::map<std::tuple<std::uint64_t, std::int32_t, std::int32_t, std::int32_t>, Balance> m_balances;
    std::set<RankId> m_ranks;
};

} // namespace stopline::replay
