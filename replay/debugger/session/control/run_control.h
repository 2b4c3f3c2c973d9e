#pragma once

#include <QObject>
#include <QString>

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_turns.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/session/api/session_types.h"

#include <functional>

namespace stopline::replay {

class CommandTracker;
struct Core;
class InspectorApi;
class Notices;
class PastRunner;
class RankFocus;
class RankStarter;
class RankTable;
class RankTargets;
class RewindControl;
class RewindOperation;
class RunToLine;
class SessionEvents;
class StopSystem;
class VerbRules;

/// Carries out Continue, Pause and the steps on the ranks of the focus. ControlSystem owns it.
class RunControl : public QObject {
    Q_OBJECT
  public:
    RunControl(Core& core, StopSystem& stops, const VerbRules& rules, RewindOperation& operation,
               PastRunner& past);

    void continueRun();
    void pause();
    void stepOver();
    void stepInto();
    void stepOut();
    void stepInstruction(Verb how);
    void runTo(const QString& file, int line);

  signals:
    void pausing();

  private:
    /// Asks a rank's gdb something before the rank resumes.
    using Prepare = std::function<void(RankProcess*, std::function<void(const Refusal&)>)>;
    void resumeCommand(Verb verb, std::function<void(RankProcess*)> resume, const Prepare& prepare = {});
    /// `repeat` gives the command again.
    void resumeInTurns(const std::vector<RankProcess*>& ranks, Verb verb,
                       const std::function<void(RankProcess*)>& resume, const std::function<void()>& repeat);
    /// Gives the ranks of the focus that stand at the end of their span of a long history the next span, and
    /// then calls `then`. Returns false if there is no such rank.
    bool entersNextSpan(Verb verb, const std::function<void()>& then);
    /// Continue goes on if all its ranks have only come to the ends of their spans.
    bool continuesInHistory();
    /// gdb would refuse to finish the last frame of a stack, after the rank has been told to go on.
    void prepareStepOut(RankProcess* rank, std::function<void(const Refusal&)> answer);

    SessionEvents& m_events;
    const RankTable& m_ranks;
    const RewindControl& m_rewind;
    Notices& m_notices;
    const RankFocus& m_focus;
    RankTargets& m_targets;
    CommandTracker& m_tracker;
    RunToLine& m_runToLine;
    RankStarter& m_starter;
    const VerbRules& m_rules;
    RewindOperation& m_operation;
    PastRunner& m_past;
    const InspectorApi& m_inspector;
    RankTurns m_resuming;         ///< The next command must find all ranks of this one resumed.
    bool m_isContinuing = false;  ///< The command under way is Continue, and has not been paused.
    bool m_isSameCommand = false; ///< The next resumption belongs to that command.
};

} // namespace stopline::replay
