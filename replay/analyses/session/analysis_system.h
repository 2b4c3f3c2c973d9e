#pragma once

#include "replay/analyses/session/checks/execution_evidence.h"
#include "replay/analyses/session/checks/finding_monitor.h"
#include "replay/analyses/session/checks/memory_search.h"
#include "replay/analyses/session/good_run/reference_comparison.h"
#include "replay/debugger/session/debugger.h"

namespace stopline::replay {

/// Adds the findings, the memory search and the comparison with a good run to a debugger, and enters them
/// into its interfaces. Session owns it, and destroys it before the debugger.
class AnalysisSystem {
  public:
    /// `sessions` makes the sessions in which the good run replays.
    AnalysisSystem(Debugger& debugger, const GoodChain::SessionFactory& sessions);

  private:
    ReferenceComparison m_comparison;
    ExecutionEvidence m_evidence;
    FindingMonitor m_findings;
    MemorySearch m_memory;
};

} // namespace stopline::replay
