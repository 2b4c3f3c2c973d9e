#pragma once

#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/departure_monitor.h"
#include "replay/debugger/session/record/end_monitor.h"
#include "replay/debugger/session/record/event_trimmer.h"
#include "replay/debugger/session/record/execution_store.h"
#include "replay/debugger/session/record/launch_files.h"
#include "replay/debugger/session/record/partial_loader.h"
#include "replay/debugger/session/record/program_io.h"
#include "replay/debugger/session/record/recording_opener.h"
#include "replay/debugger/session/record/recording_service.h"
#include "replay/debugger/session/record/replay_order.h"
#include "replay/debugger/session/record/source_locator.h"
#include "replay/debugger/session/record/stopline_selection.h"
#include "replay/debugger/session/record/trace_follower.h"
#include "replay/debugger/session/record/trace_intake.h"
#include "replay/debugger/session/record/undo_stack.h"
#include "replay/debugger/session/record/value_logs.h"

namespace stopline::replay {

/// The subsystem for the execution on show. It fills the recording from the ranks' traces, and holds a replay
/// to it. It controls no process. Debugger owns it.
class RecordSystem {
  public:
    explicit RecordSystem(Core& core);

    /// Call before the stop or the exit of a rank is shown.
    void onStopping(const RankProcess* rank);
    void onEnding(const RankProcess* rank);
    /// Call after the recording has branched under a running job.
    void onBranched();
    /// Call when the job has ended and its traces are read.
    void onJobOver();

    CurrentRecording recording;
    RecordingOpener opener;
    SourceLocator sources;
    ValueLogs valueLogs;
    ProgramIo io;
    LaunchFiles launchFiles;
    UndoStack history;
    StoplineSelection selection;
    ReplayOrder order;
    DepartureMonitor departures;
    ExecutionStore executions;
    PartialLoader loader;

  private:
    void beginJob(const JobStart& how);

    Core& m_core;
    TraceIntake m_intake;

  public:
    TraceFollower follower;
    RecordingService recordingApi;

  private:
    EndMonitor m_ends;
    EventTrimmer m_trimmer;
};

} // namespace stopline::replay
