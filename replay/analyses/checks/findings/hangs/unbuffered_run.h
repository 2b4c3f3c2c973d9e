#pragma once

#include "replay/analyses/checks/findings/evidence/rank_scan.h"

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
    struct Rank {
        std::uint32_t call = 0; ///< It has begun this one.
        std::uint32_t end = 0;
        std::vector<Need> needs;
        std::vector<RankId> waiters;
        std::uint64_t visit = 0;
        bool queued = true;
    };

    [[nodiscard]] Rank& at(RankId rank) { return m_ranks[std::size_t(rank.value())]; }
    void run(RankId rank);
    void wake(RankId rank);
    void addNeeds(CallRef call, std::vector<Need>& needs) const;
    /// Returns false if all ranks are at their ends.
    bool breakCycle(FindingList& findings);
    void report(const std::vector<RankId>& cycle, FindingList& findings);

    const Evidence& m_evidence;
    const std::vector<RankScan>& m_scans;
    std::vector<Rank> m_ranks;
    std::vector<RankId> m_queue;
    /// The number of times that each cycle has occurred.
    std::map<std::vector<std::pair<RankId, CodeAddress>>, std::uint32_t> m_repeats;
    std::uint64_t m_visits = 0;
};

} // namespace stopline::replay
