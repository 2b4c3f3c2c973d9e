#pragma once

#include "replay/job/rank_table.h"
#include "replay/rewind/rewind_control.h"
#include "replay/session/arrival_handler.h"
#include "replay/session/assignment_log.h"
#include "replay/session/breakpoint_table.h"
#include "replay/session/checkpoint_keeper.h"
#include "replay/session/command_history.h"
#include "replay/session/command_tracker.h"
#include "replay/session/current_recording.h"
#include "replay/session/cut_planner.h"
#include "replay/session/departure_handler.h"
#include "replay/session/departure_monitor.h"
#include "replay/session/early_exits.h"
#include "replay/session/end_monitor.h"
#include "replay/session/execution_evidence.h"
#include "replay/session/execution_outcome.h"
#include "replay/session/execution_snapshots.h"
#include "replay/session/execution_store.h"
#include "replay/session/execution_switcher.h"
#include "replay/session/external_job.h"
#include "replay/session/finding_monitor.h"
#include "replay/session/history_trimmer.h"
#include "replay/session/job_commands.h"
#include "replay/session/job_control.h"
#include "replay/session/job_files.h"
#include "replay/session/launch_files.h"
#include "replay/session/launch_settings.h"
#include "replay/session/notices.h"
#include "replay/session/origin_commands.h"
#include "replay/session/output_moments.h"
#include "replay/session/past_runner.h"
#include "replay/session/pending_messages.h"
#include "replay/session/program_io.h"
#include "replay/session/race_chooser.h"
#include "replay/session/race_explorer.h"
#include "replay/session/race_finder.h"
#include "replay/session/rank_focus.h"
#include "replay/session/rank_groups.h"
#include "replay/session/rank_router.h"
#include "replay/session/rank_starter.h"
#include "replay/session/rank_targets.h"
#include "replay/session/rank_views.h"
#include "replay/session/recorded_values.h"
#include "replay/session/recording_importer.h"
#include "replay/session/recording_opener.h"
#include "replay/session/recording_setup.h"
#include "replay/session/replay_order.h"
#include "replay/session/restart_guard.h"
#include "replay/session/reverse_commands.h"
#include "replay/session/rewind_operation.h"
#include "replay/session/run_control.h"
#include "replay/session/run_to_line.h"
#include "replay/session/session_events.h"
#include "replay/session/source_locator.h"
#include "replay/session/stop_handler.h"
#include "replay/session/stop_locator.h"
#include "replay/session/stop_trails.h"
#include "replay/session/stopline_selection.h"
#include "replay/session/trace_follower.h"
#include "replay/session/trace_intake.h"
#include "replay/session/travel_commands.h"
#include "replay/session/undo_commands.h"
#include "replay/session/variable_inspector.h"
#include "replay/session/verb_rules.h"

namespace stopline::replay {

/// Constructs the parts of a session and connects their signals. No part refers to this class. A part calls
/// only parts declared before it, and reaches later ones by signals.
class SessionParts {
  public:
    SessionParts();
    ~SessionParts();
    /// Ends all processes. This may still emit events.
    void shutDown();

    SessionEvents events;
    RankTable ranks;
    PastProcesses pasts{ranks};
    RewindControl rewind;
    Notices notices{events};
    LaunchSettings launch;
    RankFocus focus{events, ranks};
    RankGroups groups;
    CurrentRecording recording;
    RecordingOpener opener;
    SourceLocator sources{notices, recording, opener};
    ProgramIo io{events, ranks, notices};
    LaunchFiles launchFiles{notices};
    JobFiles jobFiles{ranks, notices, launchFiles};
    BreakpointTable breakpoints{events, ranks, rewind, notices, launch};
    RankTargets targets{ranks, rewind, breakpoints};
    StopLocator locator{ranks, notices, recording, sources};
    RankViews views{ranks, rewind, recording, opener, sources, targets, locator};
    EarlyExits exits{ranks, notices, views};
    CommandHistory history{events};
    StoplineSelection selection{events, recording};
    ReplayOrder order{events, notices, recording};
    RecordedValues values;
    DepartureMonitor departures{ranks, rewind, notices, recording, sources, order, values};
    ExecutionStore executions{events, recording, sources};
    AssignmentLog assignments{pasts, notices, targets, executions};
    EndMonitor ends{ranks, recording, departures};
    ExecutionOutcome outcome{ranks, views, departures, executions};
    ExecutionSnapshots snapshots{ranks, launch, recording, sources, io, values, departures};
    TraceIntake intake{notices, launch, recording, departures};
    TraceFollower follower{events, ranks, rewind, recording, departures, intake};
    HistoryTrimmer trimmer{events, ranks, notices, recording, selection, executions, snapshots, follower};
    CheckpointKeeper checkpoints{events, ranks, rewind, pasts, notices, focus, recording, follower};
    CutPlanner planner{ranks, recording, targets, views, exits, executions};
    CommandTracker tracker{events, ranks, focus, breakpoints, locator, views, history, planner};
    RunToLine runToLine{notices};
    VariableInspector inspector{ranks};
    PendingMessages messages{ranks, recording, sources, views, executions, outcome};
    RankStarter starter{ranks, rewind, breakpoints, tracker};
    StopHandler stopHandler{events, ranks,    rewind,  notices,   targets, locator,
                            exits,  follower, tracker, runToLine, io};
    RankRouter router{events, ranks, notices, sources, io, breakpoints, follower, starter, stopHandler};
    RecordingSetup setup{events,  ranks,   rewind,    focus, recording, sources,
                         targets, history, selection, order, executions};
    ExternalJob external{events, ranks, notices, launch, focus, router, setup};
    RecordingImporter importer{events, ranks, notices,     launch, recording,
                               opener, io,    launchFiles, values, setup};
    JobControl jobControl{events, ranks,   rewind,   notices,  launch,   io,
                          order,  outcome, follower, importer, jobFiles, pasts};
    VerbRules rules{ranks, rewind, launch, focus, recording, opener, history, selection, order, planner};
    ArrivalHandler arrivals{ranks, breakpoints, targets, locator};
    RestartGuard restartGuard{ranks, pasts, notices, recording};
    RewindOperation operation{events,     rewind,  notices, launchFiles, targets,  history,     order,
                              departures, planner, tracker, jobControl,  arrivals, restartGuard};
    ExecutionSwitcher switcher{events,  ranks,     recording, views, history,  executions,
                               outcome, snapshots, follower,  setup, importer, jobControl};
    DepartureHandler departureHandler{events,      ranks,      rewind,   notices,
                                      launchFiles, departures, follower, switcher};
    TravelCommands travel{notices, focus,   views, history,   selection,
                          planner, tracker, rules, operation, pasts};
    UndoCommands undoCommands{events,  ranks,   notices, breakpoints, history,  executions,
                              planner, tracker, rules,   operation,   switcher, travel};
    JobCommands jobCommands{ranks,   rewind, notices,    order, outcome,
                            tracker, setup,  jobControl, rules, operation};
    PastRunner pastRunner{ranks,   rewind,  pasts,     notices,     breakpoints, targets,
                          history, planner, runToLine, stopHandler, operation};
    RunControl runControl{events,  ranks,     rewind,  notices, focus,     targets,
                          tracker, runToLine, starter, rules,   operation, pastRunner};
    StopTrails trails{ranks, rewind, pasts, recording, breakpoints, targets};
    SearchOperation search{events,  ranks,   rewind, pasts,     focus,  recording,
                           planner, tracker, rules,  operation, travel, trails};
    ReverseCommands reverse{notices, focus, breakpoints, trails, rules, search};
    OriginCommands origin{ranks, recording, targets, trails, follower, inspector, search};
    OutputMoments outputMoments{events, ranks, notices, trails, search};
    RaceFinder raceFinder{events, recording, sources, order};
    ExecutionEvidence evidence{ranks, recording, opener, sources, values, launch};
    FindingMonitor findings{events, evidence, follower, raceFinder, order};
    RaceExplorer raceExplorer{events,    ranks,    notices, focus,  recording,   opener,     views,
                              selection, follower, rules,   travel, jobCommands, runControl, raceFinder};
    RaceChooser raceChooser{events,  ranks,      notices, recording, history,  executions,
                            tracker, jobControl, rules,   operation, switcher, undoCommands};

  private:
    void addRewinders();
    void connectJob();
    void connectRanks();
    void connectRecording();
    /// Any other command ends a search for the next race.
    void connectRaceSearch();
    /// Resets the per-job state of all parts.
    void beginJob(const JobStart& how);
};

} // namespace stopline::replay
