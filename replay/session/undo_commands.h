#pragma once

#include "replay/job/rank_view.h"
#include "replay/session/command_history.h"
#include "replay/timeline/timeline.h"

#include <QString>

#include <optional>
#include <vector>

namespace stopline::replay {

class BreakpointTable;
class CommandHistory;
class CommandTracker;
class CutPlanner;
class ExecutionStore;
class ExecutionSwitcher;
class Notices;
class RankTable;
class RewindOperation;
class SessionEvents;
class TravelCommands;
class VerbRules;

/// Undo, Redo and showing another execution.
class UndoCommands {

  public:
    UndoCommands(SessionEvents& events, const RankTable& ranks, Notices& notices,
                 BreakpointTable& breakpoints, CommandHistory& history, const ExecutionStore& executions,
                 const CutPlanner& planner, const CommandTracker& tracker, const VerbRules& rules,
                 RewindOperation& operation, ExecutionSwitcher& switcher, TravelCommands& travel);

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
    CommandHistory& m_history;
    const ExecutionStore& m_executions;
    const CutPlanner& m_planner;
    const CommandTracker& m_tracker;
    const VerbRules& m_rules;
    RewindOperation& m_operation;
    ExecutionSwitcher& m_switcher;
    TravelCommands& m_travel;
};

} // namespace stopline::replay
