#pragma once

#include "replay/model/message_races/race_choice.h"
#include "replay/model/timeline/timeline.h"

namespace stopline::replay {

class UndoStack;
class CommandTracker;
class ControlSystem;
struct Core;
class CurrentRecording;
class ExecutionStore;
class ExecutionSwitcher;
class JobControl;
class JobSystem;
class Notices;
class RankTable;
class RecordSystem;
class RewindOperation;
class SessionEvents;
class StopSystem;
class UndoCommands;
class VerbRules;

/// Runs a new execution in which a race gets another message. MessageSystem owns it.
class RaceChooser {

  public:
    RaceChooser(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs, ControlSystem& control);

    /// See RaceApi::takeInstead().
    void takeInstead(CallRef call, CallRef send, MaybeCall insteadOf);

  private:
    void start(const Choice& choice);

    SessionEvents& m_events;
    const RankTable& m_ranks;
    Notices& m_notices;
    const CurrentRecording& m_recording;
    UndoStack& m_history;
    const ExecutionStore& m_executions;
    const CommandTracker& m_tracker;
    JobControl& m_jobControl;
    const VerbRules& m_rules;
    RewindOperation& m_operation;
    ExecutionSwitcher& m_switcher;
    UndoCommands& m_undoCommands;
};

} // namespace stopline::replay
