#pragma once

#include "replay/analyses/checks/findings/evidence/check_results.h"

#include <memory>

namespace stopline::replay {

class RmaEpochs;
class RmaWalk;
struct WatchPlan;

/// The pass that checks epochs, bounds and conflicts, and reports what a deep check has stored in the logs.
/// FindingAnalysis owns it.
class OneSidedCheck {
  public:
    OneSidedCheck(const Evidence& evidence, const std::vector<CheckResults>& results);
    ~OneSidedCheck();

    /// Does a little work. Returns true when it has finished.
    bool advance(FindingList& findings);

  private:
    void checkEpochs(FindingList& findings);

    const Evidence& m_evidence;
    const std::vector<CheckResults>& m_results;
    bool m_startsLate; ///< Finding this out takes a pass over all ranks.
    CallRef m_next{RankId(0), CallIndex(0)};
    std::unique_ptr<RmaEpochs> m_epochs;
    std::unique_ptr<RmaWalk> m_walk;
};

/// Returns one plan for each rank.
[[nodiscard]] std::vector<WatchPlan> planWatches(const Evidence& evidence);

} // namespace stopline::replay
