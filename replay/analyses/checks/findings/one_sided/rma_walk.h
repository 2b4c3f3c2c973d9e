#pragma once

#include "replay/analyses/checks/findings/one_sided/call_details.h"
#include "replay/analyses/checks/findings/one_sided/call_edges.h"
#include "replay/analyses/checks/findings/one_sided/passive_edges.h"
#include "replay/analyses/checks/findings/one_sided/rma_conflicts.h"
#include "replay/analyses/checks/findings/one_sided/watch_plan.h"

#include <set>

namespace stopline::replay {

/// Walks over the events of all ranks in an order that follows their synchronization, and passes each access
/// to window memory to the checks. OneSidedCheck owns it.
class RmaWalk {
  public:
    /// With `plans`, it also prepares the watches of a deep check.
    RmaWalk(const Evidence& evidence, const std::vector<CheckResults>& results, bool plans);

    /// Does a little work. Returns true when it has finished.
    bool advance(FindingList& findings);
    [[nodiscard]] WatchPlan planOf(const CheckResults& results) const { return m_planner.finish(results); }

  private:
    enum class Step { Made, Blocked, Timed, Over };
    /// Makes some steps of a ready rank, and notes what it then waits for.
    void takeTurn(RankId rank, FindingList& findings);
    void readyWokenRanks();
    /// With `timed`, the step may be one whose turn depends on its time. With `forced`, it waits for no other
    /// rank.
    Step step(RankId rank, bool timed, bool forced, FindingList& findings);
    void begin(CallRef call, FindingList& findings);
    void end(CallRef call, FindingList& findings);
    void addTransfer(CallRef call, const WindowFacts::Use& use, FindingList& findings);
    void addBuffer(CallRef call, const WindowFacts::Use& use, RankEvent done, FindingList& findings);
    [[nodiscard]] bool checkBounds(const WindowAccess& access, const WindowFacts::Window& window,
                                   FindingList& findings) const;
    [[nodiscard]] RankEvent eventOf(const MaybeCall& call, bool atEnd) const;
    void noteIncomplete(RankId rank, const QString& text, FindingList& findings) const;

    const Evidence& m_evidence;
    CallDetails m_details{m_evidence.timeline};
    bool m_plans;
    std::vector<WindowFacts> m_facts;
    bool m_oneClock;
    RankClocks m_clocks;
    CallEdges m_calls{m_evidence, m_clocks};
    PassiveEdges m_passive{m_evidence, m_facts, m_clocks};
    RmaConflicts m_conflicts{m_evidence, m_facts, m_clocks, m_oneClock};
    WatchPlanner m_planner{m_evidence, m_facts, m_clocks};
    /// For each rank, this is the time of the timed step that it waits to make.
    std::vector<std::uint64_t> m_times;
    // Each rank that has further events is in one of these three.
    std::set<RankId> m_ready;
    std::set<RankId> m_blocked;
    std::set<std::pair<std::uint64_t, RankId>> m_timed; ///< The earliest step comes first.
    RankId m_lastTurn{-1};
    bool m_stopped;
    bool m_notedClocks = false;
};

} // namespace stopline::replay
