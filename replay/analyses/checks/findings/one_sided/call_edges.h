#pragma once

#include "replay/analyses/checks/findings/evidence/evidence.h"
#include "replay/analyses/checks/findings/one_sided/call_details.h"
#include "replay/analyses/checks/findings/one_sided/rank_clocks.h"

#include <deque>

namespace stopline::replay {

/// The order that messages, collectives and post-start-complete-wait give to the ranks. Unlike DataOrder it
/// errs towards more edges, because a missing one would be a false conflict. RmaWalk owns it.
class CallEdges {
  public:
    CallEdges(const Evidence& evidence, RankClocks& clocks) : m_evidence(evidence), m_clocks(clocks) {}

    void begin(CallRef call);
    /// Returns false while the call's end depends on an event that has not been passed. takeWoken() then
    /// names the rank when it is worth asking again.
    [[nodiscard]] bool canEnd(CallRef call);
    [[nodiscard]] std::vector<RankId> takeWoken() { return std::exchange(m_woken, {}); }
    /// The rank must be at the call's end. Sources that have not been passed are left out.
    void end(CallRef call);

  private:
    /// Window, origin and target.
    using Link = std::tuple<std::uint64_t, RankId, RankId>;
    struct Meeting {
        RankClocks::SharedClock clock;
        std::size_t left = 0;
    };

    /// How far the members of a collective have come.
    struct Arrivals {
        std::size_t leading = 0;                    ///< This many first members have begun it.
        std::multimap<std::size_t, RankId> waiters; ///< The key is the number of first members that it needs.
    };

    [[nodiscard]] RankEvent beginOf(CallRef call) const;
    [[nodiscard]] bool hasPassed(RankEvent source) const {
        return m_clocks.passed(source.rank) >= source.event;
    }
    /// These return true if the rank need not wait. Otherwise it is woken later.
    [[nodiscard]] bool awaitBegins(RankId rank, std::span<const RankEvent> begins);
    [[nodiscard]] bool awaitMembers(RankId rank, CollectiveIndex index);
    Arrivals& updateArrivals(CollectiveIndex index);
    [[nodiscard]] std::vector<RankEvent> messageSources(CallRef call) const;
    [[nodiscard]] MaybeCall probedSend(CallRef call) const;
    [[nodiscard]] std::vector<RankEvent> collectiveSources(const Collective& collective, RankId rank) const;
    void leaveCollective(CollectiveIndex index, RankId rank);
    /// Returns the links on which the call awaits a Win_post or a Win_complete.
    [[nodiscard]] std::vector<Link> awaitedLinks(CallRef call) const;
    [[nodiscard]] std::vector<RankId> groupOf(CallRef call) const;

    const Evidence& m_evidence;
    CallDetails m_details{m_evidence.timeline};
    RankClocks& m_clocks;
    std::multimap<CallRef, CollectiveIndex> m_collectives; ///< It is indexed by the call that completes them.
    std::map<CollectiveIndex, Meeting> m_meetings;
    /// It is indexed by window and rank.
    std::map<std::pair<std::uint64_t, RankId>, std::vector<RankId>> m_accessed;
    std::map<std::pair<std::uint64_t, RankId>, std::vector<RankId>> m_exposed;
    std::map<Link, std::deque<RankEvent>> m_posts;
    std::map<Link, std::deque<RankEvent>> m_completes;
    std::map<CollectiveIndex, Arrivals> m_arrivals;
    std::multimap<std::pair<RankId, std::uint64_t>, RankId> m_waiters; ///< The key is the awaited event.
    std::vector<RankId> m_woken;
};

} // namespace stopline::replay
