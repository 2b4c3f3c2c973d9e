#pragma once

#include "replay/debugger/rewind/past_processes.h"

namespace stopline::replay {

class BreakpointTable;
class UndoStack;
struct Core;
class CutPlanner;
class Notices;
class RankTargets;
class RecordSystem;
class RestartGuard;
class RewindControl;
class RewindOperation;
class RunToLine;
class StopHandler;
class StopSystem;

/// Carries the user's Continue and step commands from the past into the present. ControlSystem owns it. A
/// past process runs until it needs a call that the log lacks. Its live process is in that call, or between
/// it and the call before. The live process then runs to the call without breakpoints, because the user has
/// seen that stretch already, and takes the command over.
class PastRunner : public QObject {
  public:
    PastRunner(Core& core, RecordSystem& record, StopSystem& stops, RewindOperation& operation,
               const RestartGuard& guard);

    /// If the user has changed the past, re-executes the job to the present cut, calls `repeat` and returns
    /// true.
    bool rerunsFirst(Verb verb, const std::function<void()>& repeat);
    /// A command is about to resume the rank. `repeat` gives the command again. False if the live process
    /// has taken the command over already.
    [[nodiscard]] bool leaveStop(RankProcess* rank, Verb verb, std::function<void()> repeat);

  private:
    /// Returns true if a Continue without breakpoints would show nothing of the rest of the past.
    [[nodiscard]] bool passesUnseen(RankId rank);
    void onReplayEnded(RankId rank, trace::PastEnd how, const QString& why);
    /// Returns true if the stop of a past process is replaced by something else.
    bool interceptStop(RankProcess* rank);
    /// Goes on from the checkpoint that the live process took after an assignment. False if there is none
    /// here.
    bool crossAssignment(RankProcess* past);
    /// `process` goes on with the command that `before` was performing.
    void carryOn(RankProcess* process, const RankProcess& before);
    void catchUp(RankProcess* past);
    void showUnlessPresent(RankProcess* past);
    void takeOver(RankProcess* past);
    /// Makes the live process current where it has been waiting.
    void showPresent(RankId rank);
    void fail(RankProcess* past, const QString& why);
    void rerun(Verb verb, std::vector<Target> to, const std::function<void()>& repeat);

    RankTable& m_ranks;
    const RewindControl& m_rewind;
    PastProcesses& m_pasts;
    Notices& m_notices;
    BreakpointTable& m_breakpoints;
    RankTargets& m_targets;
    UndoStack& m_history;
    const CutPlanner& m_planner;
    RunToLine& m_runToLine;
    StopHandler& m_stopHandler;
    RewindOperation& m_operation;
    const RestartGuard& m_guard;
    std::map<RankId, Verb> m_verbs; ///< It has the last command of each rank.
    std::function<void()> m_repeat;
    /// crossAssignment() has started these processes, which are not resumed yet.
    std::map<RankId, QPointer<RankProcess>> m_crossing;
};

} // namespace stopline::replay
