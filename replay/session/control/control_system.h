#pragma once

#include "replay/session/control/bookmark_commands.h"
#include "replay/session/control/control_service.h"
#include "replay/session/control/job_commands.h"
#include "replay/session/control/past_runner.h"
#include "replay/session/control/restart_guard.h"
#include "replay/session/control/rewind_operation.h"
#include "replay/session/control/run_control.h"
#include "replay/session/control/run_saver.h"
#include "replay/session/control/travel_commands.h"
#include "replay/session/control/travel_service.h"
#include "replay/session/control/undo_commands.h"
#include "replay/session/control/verb_rules.h"
#include "replay/session/jobs/job_system.h"

namespace stopline::replay {

/// The commands that move ranks, forwards and within the recording, and the rules for using them.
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
};

} // namespace stopline::replay
