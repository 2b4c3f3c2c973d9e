#pragma once

#include "replay/debugger/session/control/bookmark_commands.h"
#include "replay/debugger/session/control/control_service.h"
#include "replay/debugger/session/control/history_past.h"
#include "replay/debugger/session/control/job_commands.h"
#include "replay/debugger/session/control/past_runner.h"
#include "replay/debugger/session/control/restart_guard.h"
#include "replay/debugger/session/control/rewind_operation.h"
#include "replay/debugger/session/control/run_control.h"
#include "replay/debugger/session/control/run_saver.h"
#include "replay/debugger/session/control/saved_rank_commands.h"
#include "replay/debugger/session/control/travel_commands.h"
#include "replay/debugger/session/control/travel_service.h"
#include "replay/debugger/session/control/undo_commands.h"
#include "replay/debugger/session/control/verb_rules.h"
#include "replay/debugger/session/jobs/job_system.h"

namespace stopline::replay {

/// The commands that move ranks, forwards and within the recording, and the rules for using them. Debugger
/// owns it.
class ControlSystem {
  public:
    ControlSystem(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs);

    VerbRules rules;

  private:
    void addRewinders(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs);

    RestartGuard m_restartGuard;

  public:
    RewindOperation operation;
    TravelCommands travel;
    UndoCommands undoCommands;
    JobCommands jobCommands;

  private:
    PastRunner m_pastRunner;
    BookmarkCommands m_bookmarks;

  public:
    RunControl runControl;
    ControlService controlApi;
    TravelService travelApi;
    RunSaver savingApi;
    HistoryPast history;
    SavedRankCommands savedRanks;
};

} // namespace stopline::replay
