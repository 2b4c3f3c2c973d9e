#pragma once

#include <QObject>

#include "replay/model/recording/recording.h"

#include <memory>

namespace stopline::replay {

class BreakpointTable;
class UndoStack;
struct Core;
class CurrentRecording;
class ExecutionStore;
class JobScope;
class LaunchSettings;
class Notices;
class ProgramIo;
class RankFocus;
class RankTable;
class RankTargets;
class RecordingOpener;
class RecordSystem;
class ReplayOrder;
class RewindControl;
class SessionEvents;
class SourceLocator;
class StopSystem;
class StoplineSelection;
class TraceFollower;

/// Keeps everything that refers to ranks and events consistent when the recording is replaced or gains ranks.
/// JobSystem owns it.
class RecordingSetup : public QObject {
  public:
    RecordingSetup(Core& core, RecordSystem& record, StopSystem& stops);

    /// Starts an empty recording for a new run.
    void beginFresh();
    /// Starts an empty recording if the first job does not have `count` ranks.
    void resize(int count);
    /// Adds the ranks of a spawned job, unless it is known.
    void addJob(JobKey key, int count, const Spawner& spawner);
    /// Installs a recording from a file. The caller announces it.
    void install(const JobTable& jobs, std::unique_ptr<Recording> recording);
    /// Call after the recording has branched under a running job.
    void onBranched();
    /// Call after another execution's recording has been put on show.
    void onSwitched();

  private:
    SessionEvents& m_events;
    RankTable& m_ranks;
    const RewindControl& m_rewind;
    RankFocus& m_focus;
    CurrentRecording& m_recording;
    SourceLocator& m_sources;
    RankTargets& m_targets;
    UndoStack& m_history;
    StoplineSelection& m_selection;
    ReplayOrder& m_order;
    ExecutionStore& m_executions;
    JobScope& m_scope;
    Notices& m_notices;
    const LaunchSettings& m_launch;
    RecordingOpener& m_opener;
    ProgramIo& m_io;
    TraceFollower& m_follower;
    BreakpointTable& m_breakpoints;
};

} // namespace stopline::replay
