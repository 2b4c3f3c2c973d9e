#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/model/timeline/timeline.h"

#include <optional>
#include <vector>

namespace stopline::replay {

class UndoStack;
class CommandTracker;
struct Core;
class CurrentRecording;
class CutPlanner;
class Notices;
class PastProcesses;
class RankFocus;
class RankViews;
class RecordSystem;
class RewindOperation;
class StopSystem;
class StoplineSelection;
class VerbRules;

/// Carries out Go to stopline, Roll back and Forward. ControlSystem owns it.
class TravelCommands {

  public:
    TravelCommands(Core& core, RecordSystem& record, StopSystem& stops, const VerbRules& rules,
                   RewindOperation& operation);

    void go();
    /// Ranks without a place stay exactly where they are.
    void bring(const std::vector<std::optional<Place>>& places);
    void rollback();
    void forward();
    /// Returns all ranks to their live processes.
    void present();
    /// Takes each rank that may differ from the live run to its nearest exact place.
    void goExact();
    [[nodiscard]] QString whyNotExact() const;
    /// Moves only the point's rank to the point.
    void goAlone();
    [[nodiscard]] QString whyNotAlone() const;
    [[nodiscard]] std::optional<Cut> rollbackTarget() const;
    /// Refuses the operation if the targets cannot be reached.
    bool refusesPlaces(const std::vector<Target>& to);
    /// Starts a rewind that can be undone. Call it at the end of a survey.
    void travelTo(Verb verb, std::vector<Target> to);
    /// Starts the saved ranks of a file that has been opened, and brings them to their ends.
    void restore(const std::vector<Target>& ends);
    /// Like travelTo(), but the rewind is a further leg of the last command.
    void travelOn(Verb verb, std::vector<Target> to);

  private:
    void oneCall(Verb verb);

    Notices& m_notices;
    RankFocus& m_focus;
    const RankViews& m_views;
    UndoStack& m_history;
    const StoplineSelection& m_selection;
    const CurrentRecording& m_recording;
    CutPlanner& m_planner;
    CommandTracker& m_tracker;
    const VerbRules& m_rules;
    RewindOperation& m_operation;
    PastProcesses& m_pasts;
};

} // namespace stopline::replay
