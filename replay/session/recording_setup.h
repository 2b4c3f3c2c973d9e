#pragma once

#include <QObject>

#include "replay/recording/recording.h"

#include <memory>

namespace stopline::replay {

class CommandHistory;
class CurrentRecording;
class ExecutionStore;
class RankFocus;
class RankTable;
class RankTargets;
class ReplayOrder;
class RewindControl;
class SessionEvents;
class SourceLocator;
class StoplineSelection;

/// Keeps everything that refers to ranks and events consistent when the recording is replaced or gains ranks.
class RecordingSetup : public QObject {
    Q_OBJECT
  public:
    RecordingSetup(SessionEvents& events, RankTable& ranks, const RewindControl& rewind, RankFocus& focus,
                   CurrentRecording& recording, SourceLocator& sources, RankTargets& targets,
                   CommandHistory& history, StoplineSelection& selection, ReplayOrder& order,
                   ExecutionStore& executions);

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

  signals:
    void discarding(); ///< a new run is about to discard all executions
    void switched();   ///< another execution is on show, and has not been announced yet

  private:
    SessionEvents& m_events;
    RankTable& m_ranks;
    const RewindControl& m_rewind;
    RankFocus& m_focus;
    CurrentRecording& m_recording;
    SourceLocator& m_sources;
    RankTargets& m_targets;
    CommandHistory& m_history;
    StoplineSelection& m_selection;
    ReplayOrder& m_order;
    ExecutionStore& m_executions;
};

} // namespace stopline::replay
