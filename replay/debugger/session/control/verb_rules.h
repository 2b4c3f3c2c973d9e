#pragma once

#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/session/api/command_refusal.h"
#include "replay/debugger/session/api/session_types.h"

#include <QString>

namespace stopline::replay {

class UndoStack;
struct Core;
class CurrentRecording;
class CutPlanner;
class LaunchSettings;
class RankFocus;
class RankTable;
class RecordSystem;
class RecordingOpener;
class ReplayOrder;
class RewindControl;
class StopSystem;
class StoplineSelection;

/// Decides which commands are available, and explains why the others are not. ControlSystem owns it.
class VerbRules {

  public:
    VerbRules(Core& core, RecordSystem& record, StopSystem& stops);

    [[nodiscard]] CommandRefusal refusalOf(Verb verb) const;
    [[nodiscard]] QString whyNot(Verb verb) const { return refusalOf(verb).text; }
    /// Returns true if a rewind or the preparation of a replay is under way.
    [[nodiscard]] bool busy() const;
    /// Returns true if the verb is unavailable wherever the ranks are.
    [[nodiscard]] bool blocked(Verb verb) const;
    [[nodiscard]] static Refusal outermost(const QString& function);

  private:
    [[nodiscard]] bool isAwayInHistory() const;
    [[nodiscard]] CommandRefusal refusalOfStart(Verb verb) const;
    [[nodiscard]] CommandRefusal refusalOfPause() const;
    [[nodiscard]] CommandRefusal refusalOfResume(Verb verb) const;
    /// Returns the refusal that no rank of the focus is in this state.
    [[nodiscard]] CommandRefusal nobodyIs(const QString& state) const;
    [[nodiscard]] QString whyNoEarlierCall() const;

    const RankTable& m_ranks;
    const RewindControl& m_rewind;
    const LaunchSettings& m_launch;
    const RankFocus& m_focus;
    const CurrentRecording& m_recording;
    const RecordingOpener& m_opener;
    const UndoStack& m_history;
    const StoplineSelection& m_selection;
    const ReplayOrder& m_order;
    const CutPlanner& m_planner;
};

} // namespace stopline::replay
