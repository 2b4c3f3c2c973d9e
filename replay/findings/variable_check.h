#pragma once

#include "gdbmi/image/variables.h"
#include "replay/findings/check_results.h"

#include <future>

namespace stopline::replay {

/// Compares buffers with the variables that hold them. It reads the debug information on another thread.
class VariableCheck {
  public:
    explicit VariableCheck(const std::vector<CheckResults>& results);
    /// False if the debug information is still being read after `patience`.
    bool finish(std::chrono::milliseconds patience, FindingList& findings);

  private:
    const std::vector<CheckResults>& m_results;
    std::future<std::vector<std::vector<image::ProgramVariable>>>
        m_variables; ///< for each buffer of each rank
};

} // namespace stopline::replay
