#pragma once

#include "replay/debugger/session/steps/counter_search.h"

namespace stopline::replay {

/// A moment of a rank's past whose time step is wanted.
struct StepMoment {
    EventIndex event{0}; ///< This is the last event up to the moment.
    /// Without it, the step between the calls of two steps stays open.
    std::optional<seek::Mark> mark = {};
};

/// Fills a StepLoop by replays, one interval between two checkpoints at a time. A StepSearch owns it, and
/// runs one of its tasks at a time. The loop is consistent whenever a task waits.
class LoopScanner {
  public:
    LoopScanner(const RankPast& past, SampledLoop sampled);

    [[nodiscard]] const StepLoop& loop() const { return m_loop; }
    [[nodiscard]] const SampledLoop& sampled() const { return m_sampled; }
    [[nodiscard]] bool isSettled() const { return m_rule && m_rule->isSettled; }
    /// A scan that has refuted the head or the counter fails, and the loop must be measured again. It counts
    /// those scans, of which there can be only a few.
    [[nodiscard]] int corrections() const { return m_corrections; }
    /// Takes newer samples of the same loop.
    void setSamples(SampledLoop sampled);

    /// Finds the first and the last pass. A loop without a counter needs a replay of its whole history, and
    /// stays unmeasured if that takes long and `isPatient` is false. `counter` is as for findPassRule().
    Task<> measure(PastReach reach, QString counter, bool isPatient);

    // The remaining functions need a measured loop.
    /// Scans the pass with this number, if there is one, and its end.
    Task<> scanStep(StepNumber number);
    Task<> scanAll();
    /// Finds the steps of these moments for stepOf().
    Task<> locate(std::vector<StepMoment> moments);
    /// Returns nothing if the moment has not been located, and needs that.
    [[nodiscard]] std::optional<LoopPosition> positionOf(const StepMoment& moment) const;

  private:
    using MomentKey = std::pair<std::uint64_t, std::string>;

    [[nodiscard]] static MomentKey keyOf(const StepMoment& moment);
    [[nodiscard]] Gap endOfClosedGaps() const;
    void forgetFrom(Gap gap);
    Task<> findEnds(bool isPatient);
    Task<bool> findFirstHead();
    Task<> scanOpenGap();
    Task<> findExit(std::uint32_t lastInLoop);
    Task<bool> hasLeftAfterLastTest() const;
    void addUnsavedStart();
    /// Scans the gaps back from this one to the head of its pass.
    Task<> scanBackFrom(Gap gap);
    Task<> scanAround(Gap gap, Gap mostGaps);
    Task<> scan(GapSet::Range gaps, seek::ScanRange range, seek::Mark end);
    /// Returns true if it has found another head after the counter has skipped a number.
    Task<bool> replaceHead();
    void correctRule(PassRule rule);
    /// Gives each visit the number of its pass, or returns nothing if the counter contradicts itself.
    Task<std::optional<std::vector<StepPass>>> numbered(std::vector<seek::Visit> visits, GapSet::Range gaps);
    Task<std::map<std::size_t, StepNumber>> readAtCalls(const std::vector<StepPass>& passes, Gap end) const;
    /// Returns false if their numbers do not fit between those of their neighbours.
    bool insert(std::vector<StepPass> passes, GapSet::Range gaps);
    [[nodiscard]] Gap guessGapOf(StepNumber number, const StepPass& before, const StepPass& after) const;
    [[nodiscard]] seek::ScanRange rangeUpTo(Gap gap, const seek::Mark& mark) const;

    RankPast m_past;
    SampledLoop m_sampled;
    StepLoop m_loop;
    std::optional<PassRule> m_rule;
    int m_corrections = 0;
    std::set<int> m_badLines;         ///< The counter has skipped a number between two of their visits.
    bool m_counterSkips = false;      ///< It does so at every line, so the program itself skips numbers.
    std::optional<Gap> m_lastTestGap; ///< The last visit in this gap was the test that has ended the loop.
    std::string m_function;           ///< It has the head.
    PastReach m_reach;
    std::optional<seek::Mark> m_present; ///< The open gap ends here, unless the rank has ended.
    bool m_isCurrent = false;            ///< The ends are those of `m_reach` and `m_present`.
    std::map<MomentKey, LoopPosition> m_positions;
};

} // namespace stopline::replay
