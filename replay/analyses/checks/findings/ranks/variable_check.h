#pragma once

#include "replay/analyses/checks/findings/evidence/check_results.h"
#include "replay/model/recording/place_facts.h"

#include <future>

namespace stopline::replay {

/// Compares arguments with the variables that hold them. It reads the debug information on another thread.
/// FindingAnalysis owns it.
class VariableCheck {
  public:
    VariableCheck(const Evidence& evidence, const std::vector<CheckResults>& results);
    /// Returns false if the debug information is still being read after `patience`.
    bool finish(std::chrono::milliseconds patience, FindingList& findings);

  private:
    const std::vector<CheckResults>& m_results;
    /// There is one answer for each record of each rank.
    std::future<std::vector<std::optional<PlaceFacts>>> m_answers;
};

} // namespace stopline::replay
