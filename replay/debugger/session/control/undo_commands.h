#pragma once

#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/session/record/undo_stack.h"
#include "replay/model/timeline/timeline.h"

#include <QString>

#include <optional>
#include <vector>

namespace stopline::replay {

class BreakpointTable;
class UndoStack;
class CommandTracker;
struct Core;
class CutPlanner;
class ExecutionStore;
class ExecutionSwitcher;
class JobSystem;
class Notices;
class RankTable;
class RecordSystem;
class RewindOperation;
class SessionEvents;
class StopSystem;
class TravelCommands;
class VerbRules;

/// Carries out Undo and Redo, and shows another execution. ControlSystem owns it.
class UndoCommands {

  public:
    UndoCommands(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs, const VerbRules& rules,
                 RewindOperation& operation, TravelCommands& travel);

    void undo();
    void redo();
    [[nodiscard]] std::optional<Cut> undoTarget() const;
    void showExecution(int number);

  private:
    void returnTo(Verb verb, const Command& command);
    /// Returns to the execution in which the user chose another message.
    void undoChoice();
    void redoChoice();
    /// `withoutJob` is the result to report if that execution had no job.
    void returnToExecution(Verb verb, const Command& command, std::vector<Command> undone,
                           const QString& withoutJob);

    SessionEvents& m_events;
    const RankTable& m_ranks;
    Notices& m_notices;
    BreakpointTable& m_breakpoints;
    UndoStack& m_history;
    const ExecutionStore& m_executions;
    const CutPlanner& m_planner;
    const CommandTracker& m_tracker;
    const VerbRules& m_rules;
    RewindOperation& m_operation;
    ExecutionSwitcher& m_switcher;
    TravelCommands& m_travel;
};

} // namespace stopline::replay
