#pragma once

#include "replay/debugger/session/analysis/execution_evidence.h"
#include "replay/debugger/session/analysis/finding_monitor.h"
#include "replay/debugger/session/analysis/memory_search.h"
#include "replay/debugger/session/analysis/pending_messages.h"
#include "replay/debugger/session/analysis/race_chooser.h"
#include "replay/debugger/session/analysis/race_explorer.h"
#include "replay/debugger/session/analysis/race_finder.h"
#include "replay/debugger/session/analysis/race_service.h"
#include "replay/debugger/session/search/search_system.h"

namespace stopline::replay {

/// Open messages, findings and races of the execution on show.
class AnalysisSystem {
  public:
    AnalysisSystem(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs,
                   ControlSystem& control, SearchSystem& search);

    [[nodiscard]] MessageApi& messageApi() { return m_messages; }
    [[nodiscard]] FindingApi& findingApi() { return m_findings; }
    [[nodiscard]] RaceApi& raceApi() { return m_raceService; }
    [[nodiscard]] MemoryApi& memoryApi() { return m_memory; }

  private:
    PendingMessages m_messages;
    RaceFinder m_raceFinder;
    ExecutionEvidence m_evidence;
    FindingMonitor m_findings;
    MemorySearch m_memory;
    RaceExplorer m_raceExplorer;
    RaceChooser m_raceChooser;
    RaceService m_raceService;
};

} // namespace stopline::replay
