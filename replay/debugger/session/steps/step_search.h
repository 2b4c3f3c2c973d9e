#pragma once

#include "replay/debugger/session/steps/loop_scanner.h"

#include <memory>
#include <set>

namespace stopline::replay {

/// The user's choice of the time loop. Without a place and a counter, the likely loop is taken.
struct LoopChoice {
    QString place = {};   ///< This is the lineText() of the loop's head.
    QString counter = {}; ///< Without a place, the loop is the likeliest one that this expression counts.
    bool isOnly =
        false; ///< A past without this place has no time loop, because it is only a part of the run.
    QStringList noCounters = {}; ///< These integers start again in other parts of the run.

    friend bool operator==(const LoopChoice&, const LoopChoice&) = default;
};

/// What a caller wants to know besides the time loop, its first and last step, and the rank's own step.
struct StepNeeds {
    bool isPatient = false;  ///< A loop without a counter is counted even if that takes a long replay.
    bool allSteps = false;   ///< It replays the whole history.
    bool otherLoops = false; ///< They are measured too, unless the history is long.
    std::set<StepNumber> steps = {};
    std::vector<StepMoment> moments = {};

    void merge(StepNeeds other);
};

/// Finds the loops of one rank, and keeps the steps of the chosen one. TimeSteps owns one for each rank. It
/// must not outlive the timeline.
class StepSearch {
  public:
    using Access = RankPast::Access;

    StepSearch(Access session, RankId rank) : m_past(session, rank) {}

    /// Run one at a time, in a TaskGroup. It replays only what is new.
    Task<> run(LoopChoice choice, StepNeeds needs);

    /// The likely time loop comes first.
    [[nodiscard]] std::vector<const StepLoop*> loops() const;
    /// Returns null unless the chosen loop is measured.
    [[nodiscard]] const LoopScanner* chosen() const;
    /// Returns true if the chosen loop awaits a patient search.
    [[nodiscard]] bool needsPatience() const { return m_chosen && !m_chosen->loop().isMeasured; }
    /// Returns the moment at which the rank stands. It has no mark unless the last run was made there.
    [[nodiscard]] StepMoment momentOf(const RankView& view) const;
    /// The rank has moved, perhaps to a place that looks the same.
    void forgetPlace() { m_shown.reset(); }

  private:
    using Scanners = std::vector<std::shared_ptr<LoopScanner>>;
    struct ShownPlace {
        Place place;
        QString line;
        seek::Mark mark;
    };

    [[nodiscard]] bool needsSurvey(const PastReach& reach, const LoopChoice& choice) const;
    /// With `wantsAll`, the other loops matter too.
    Task<std::vector<SampledLoop>> sampleLoops(PastReach reach, LoopChoice choice, bool wantsAll);
    Task<Scanners> survey(PastReach reach, LoopChoice choice, bool wantsAll);
    Task<std::shared_ptr<LoopScanner>> choose(Scanners scanners, PastReach reach, LoopChoice choice,
                                              bool isPatient);
    Task<> locateRank();
    Task<> runOnce(LoopChoice choice, StepNeeds needs);

    RankPast m_past;
    std::int64_t m_buildTime = 0;
    std::optional<PastReach> m_surveyed;
    bool m_isSparse = false; ///< That survey can have missed other loops than the chosen one.
    LoopChoice m_choice;     ///< The scanners were made for it.
    Scanners m_scanners;
    std::shared_ptr<LoopScanner> m_chosen;
    std::optional<ShownPlace> m_shown;
};

} // namespace stopline::replay
