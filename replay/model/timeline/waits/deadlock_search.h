#pragma once

#include "replay/model/timeline/waits/wait_finder.h"

#include <map>

namespace stopline::replay {

/// What a rank does at the end of the timeline.
enum class RankActivity {
    Free,    ///< It computes, the debugger holds it, or nothing is known.
    InCall,  ///< It is inside its last recorded call.
    Stuck,   ///< It is inside that call, and has been seen to stay there while it ran.
    Exiting, ///< It leaves without MPI_Finalize.
};

/// Finds the ranks whose calls cannot return, whatever the other ranks do. It looks only at the end of the
/// timeline, so it is quick. Both the findings and the list of open messages report its result. It lives for
/// one query, during which the timeline must not change.
class DeadlockSearch {
  public:
    struct Assumptions {
        std::vector<RankActivity> activities; ///< They are indexed by rank.
        /// If true, a wait that MPI may end by itself counts even for a rank that is not stuck; see
        /// WaitDoubts.
        bool keepsDoubtfulWaits = false;
        /// Tells whether the members of a collective disagree. Without it, only functions and roots are
        /// compared.
        std::function<bool(const Collective&)> mismatched = {};
        /// The ranks that do nothing but poll. The trace shows only the first of their polls, so any rank
        /// that can go on counts as able to help them. They are in order.
        std::vector<RankId> polling = {};
    };

    DeadlockSearch(const Timeline& timeline, Assumptions assumptions);

    /// Returns the conditions of the rank's last call that no rank can meet. The list is empty if the rank
    /// can go on.
    [[nodiscard]] std::vector<SharedClause> unmet(RankId rank);
    [[nodiscard]] WaitFinder& finder() { return m_finder; }
    [[nodiscard]] bool blocked(RankId rank) const {
        return !m_ranks[std::size_t(rank.value())].clauses.empty();
    }
    /// Returns true if the rank has left MPI for good, and not by a failure.
    [[nodiscard]] bool gone(RankId rank) const { return m_ranks[std::size_t(rank.value())].gone; }

  private:
    struct State {
        std::vector<SharedClause> clauses; ///< Empty means that it does not wait.
        bool gone = false;
    };

    void examine(RankId rank, State& state);
    void dropWaitFor(RankId receiver, State& state);
    void freeRanks();
    [[nodiscard]] trace::CallClass classOf(CallRef call) const;
    [[nodiscard]] std::vector<Timeline::Awaited> openWorkOf(CallRef call) const;
    [[nodiscard]] bool mayAwaitCancellation(CallRef call) const;
    [[nodiscard]] bool wildcardMayTake(const Message& sent, bool stuck);
    void explainStay(CallRef call, State& state);
    [[nodiscard]] bool isOutOfStep(CollectiveIndex index) const;
    [[nodiscard]] SharedClause membersOf(CollectiveIndex index, RankId waiting);
    [[nodiscard]] bool canHelp(std::int32_t rank) const;

    const Timeline& m_timeline;
    Assumptions m_assumptions;
    WaitFinder m_finder;
    std::vector<State> m_ranks;
    std::optional<std::map<RankId, std::vector<Message>>> m_wildcardReceives;
    /// For each list, these are its ranks that cannot go on.
    std::map<SharedClause::ListId, RankList> m_helpless;
};

} // namespace stopline::replay
