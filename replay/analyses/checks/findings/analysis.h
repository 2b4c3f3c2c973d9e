#pragma once

#include "replay/analyses/checks/findings/evidence/evidence.h"

#include <chrono>
#include <memory>

namespace stopline::replay {

/// Runs all checks on an execution, in slices if need be. The caller owns it. The timeline of its evidence
/// must stay unchanged until it is destroyed.
class FindingAnalysis {
  public:
    explicit FindingAnalysis(Evidence evidence);
    ~FindingAnalysis();

    /// Works for about this long. Returns true when the findings are complete.
    bool advance(std::chrono::milliseconds slice);
    /// Returns the progress from 0 to 100.
    [[nodiscard]] int percent() const;
    /// A deadlock is among them from the start.
    [[nodiscard]] std::vector<Finding> findings() const;
    /// Returns the features that the program has used and the analysis has not covered. The list is complete
    /// when the findings are.
    [[nodiscard]] QStringList unchecked() const;

  private:
    class Passes;
    std::unique_ptr<Passes> m_passes;
};

/// Analyses a file's recording to the end, with its races.
[[nodiscard]] std::vector<Finding> findingsOf(LoadedRecording& loaded, QStringList* unchecked = nullptr);

} // namespace stopline::replay
