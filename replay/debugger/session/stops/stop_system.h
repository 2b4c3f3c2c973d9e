#pragma once

#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/stops/arrival_handler.h"
#include "replay/debugger/session/stops/assignment_log.h"
#include "replay/debugger/session/stops/breakpoint_table.h"
#include "replay/debugger/session/stops/command_tracker.h"
#include "replay/debugger/session/stops/cut_planner.h"
#include "replay/debugger/session/stops/early_exits.h"
#include "replay/debugger/session/stops/rank_router.h"
#include "replay/debugger/session/stops/rank_service.h"
#include "replay/debugger/session/stops/rank_starter.h"
#include "replay/debugger/session/stops/rank_targets.h"
#include "replay/debugger/session/stops/rank_views.h"
#include "replay/debugger/session/stops/run_to_line.h"
#include "replay/debugger/session/stops/stop_handler.h"
#include "replay/debugger/session/stops/stop_locator.h"
#include "replay/debugger/session/stops/thread_inspector.h"
#include "replay/debugger/session/stops/variable_inspector.h"

namespace stopline::replay {

/// The subsystem for the ranks' current processes: their breakpoints, where and why they stop, and how to
/// find each stop again. Debugger owns it.
class StopSystem {
  public:
    StopSystem(Core& core, RecordSystem& record);

    BreakpointTable breakpoints;
    RankTargets targets;

  private:
    StopLocator m_locator;

  public:
    RankViews views;

  private:
    EarlyExits m_exits;

  public:
    AssignmentLog assignments;
    CutPlanner planner;
    CommandTracker tracker;
    RunToLine runToLine;
    VariableInspector inspector;
    ThreadInspector threads;
    RankStarter starter;
    StopHandler stopHandler;
    RankRouter router;
    ArrivalHandler arrivals;
    RankService rankApi;
};

} // namespace stopline::replay
