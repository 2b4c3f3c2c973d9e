#pragma once

#include "replay/analyses/checks/findings/evidence/rank_scan.h"

#include <queue>
#include <variant>

namespace stopline::replay {

/// Simulates the recorded calls on an MPI that buffers nothing: a standard send waits for its receive, and a
/// collective for all members. Each cycle of waits is a potential deadlock. Calls that have a choice, such as
/// wildcard receives and MPI_Waitany, wait for nobody, because another match could break the cycle.
/// FindingAnalysis owns it.
class UnbufferedRun {
  public:
    /// `scans` has a finished scan for each rank. It must outlive this object, as must the evidence.
    UnbufferedRun(const Evidence& evidence, const std::vector<RankScan>& scans);
    /// Simulates some more calls. Returns true at the end.
    bool advance(FindingList& findings);

  private:
    struct Need {
        CallRef call;  ///< This call must have begun.
        bool optional; ///< Buffering can remove the need.
    };
    /// A rank or a meeting that waits until the owner of this entry has begun a call.
    struct Waiter {
        std::uint32_t call = 0;
        std::variant<RankId, CollectiveIndex> who;

        bool operator>(const Waiter& other) const { return call > other.call; }
    };
    /// A collective that some members have not begun. It waits for them on behalf of the others, so that its
    /// cost grows only with its size.
    struct Meeting {
        std::size_t absent = 0;
        std::vector<RankId> present;
    };
    struct Rank {
        std::uint32_t call = 0; ///< It has begun this one.
        std::uint32_t end = 0;
        std::vector<Need> needs;
        std::optional<CollectiveIndex> meeting; ///< A rank that is in a meeting has no needs.
        std::priority_queue<Waiter, std::vector<Waiter>, std::greater<>> waiters;
        std::uint64_t visit = 0;
        bool queued = true;
    };

    [[nodiscard]] Rank& at(RankId rank) { return m_ranks[std::size_t(rank.value())]; }
    [[nodiscard]] bool hasBegun(CallRef call) { return at(call.rank).call >= call.call.value(); }
    void run(RankId rank);
    void wake(RankId rank);
    void wakeWaiters(Rank& state);
    void awaitLastNeed(RankId rank);
    void begin(CallRef call);
    void addMessageNeeds(CallRef call, std::vector<Need>& needs) const;
    [[nodiscard]] std::vector<CallRef> absentFrom(CollectiveIndex collective);
    void join(RankId rank, CollectiveIndex collective);
    /// Returns the rank that a blocked one waits for. A rank in a meeting leaves it, and gets a need for each
    /// absent member.
    RankId blockerOf(RankId rank);
    /// Returns false if all ranks are at their ends.
    bool breakCycle(FindingList& findings);
    void report(const std::vector<RankId>& cycle, FindingList& findings);

    const Evidence& m_evidence;
    const std::vector<RankScan>& m_scans;
    std::vector<Rank> m_ranks;
    std::vector<RankId> m_queue;
    std::map<CollectiveIndex, Meeting> m_meetings;
    /// The number of times that each cycle has occurred.
    std::map<std::vector<std::pair<RankId, CodeAddress>>, std::uint32_t> m_repeats;
    std::uint64_t m_visits = 0;
    std::size_t m_firstUnfinished = 0; ///< All earlier ranks are at their ends.
};

} // namespace stopline::replay
