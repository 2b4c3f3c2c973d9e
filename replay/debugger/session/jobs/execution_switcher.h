#pragma once

#include <QObject>
#include <QString>

#include "replay/debugger/session/api/session_types.h"
#include "replay/model/message_races/race_choice.h"

namespace stopline::replay {

class UndoStack;
struct Core;
class CurrentRecording;
class ExecutionOutcome;
class ExecutionStore;
class JobControl;
class ProgramIo;
class RankTable;
class RankViews;
class RecordSystem;
class RecordingImporter;
class RecordingSetup;
class SessionEvents;
class StopSystem;
class TraceFollower;

/// Replaces the execution on show by a kept one or by a new branch, and keeps the old one. JobSystem owns it.
class ExecutionSwitcher : public QObject {
    Q_OBJECT
  public:
    ExecutionSwitcher(Core& core, RecordSystem& record, StopSystem& stops, ExecutionOutcome& outcome,
                      RecordingSetup& setup, RecordingImporter& importer, JobControl& jobControl);

    /// Ends the job and shows a kept execution.
    void switchTo(int number);
    /// Ends the job and shows a branch that holds what does not depend on the choice.
    void branch(const Choice& choice, const QString& text);
    /// Makes what the job has executed the recording. The job stays.
    void branchAt(const Departure& found);

  signals:
    void aboutToSwitch();

  private:
    void keepShown();

    SessionEvents& m_events;
    RankTable& m_ranks;
    CurrentRecording& m_recording;
    const RankViews& m_views;
    const UndoStack& m_history;
    ExecutionStore& m_executions;
    ExecutionOutcome& m_outcome;
    TraceFollower& m_follower;
    RecordingSetup& m_setup;
    RecordingImporter& m_importer;
    JobControl& m_jobControl;
    ProgramIo& m_io;
};

} // namespace stopline::replay
