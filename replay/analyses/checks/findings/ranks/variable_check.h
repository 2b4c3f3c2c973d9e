#pragma once

#include "gdbmi/debuginfo/variables.h"
#include "replay/analyses/checks/findings/evidence/check_results.h"

#include <future>
#include <set>

namespace stopline::replay {

/// Compares arguments with the variables that hold them. It reads the debug information on another thread.
/// FindingAnalysis owns it.
class VariableCheck {
  public:
    explicit VariableCheck(const std::vector<CheckResults>& results);
    /// Returns false if the debug information is still being read after `patience`.
    bool finish(std::chrono::milliseconds patience, FindingList& findings);

    /// The facts that the debug information has about one record.
    struct Answer {
        std::vector<debuginfo::ProgramVariable> variables;
        std::optional<debuginfo::WrittenCall> call;
        std::set<std::string> words; ///< The words of the C or C++ statement in a pointer's frame.
    };

  private:
    const std::vector<CheckResults>& m_results;
    std::future<std::vector<Answer>> m_answers; ///< There is one answer for each record of each rank.
};

} // namespace stopline::replay
