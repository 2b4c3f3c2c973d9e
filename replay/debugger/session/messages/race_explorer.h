#pragma once

#include "replay/model/message_races/races.h"
#include "replay/model/timeline/timeline.h"

#include <QElapsedTimer>
#include <QObject>
#include <QString>

#include <optional>
#include <set>
#include <vector>

namespace stopline::replay {

class ControlSystem;
struct Core;
class CurrentRecording;
class JobCommands;
class Notices;
class RaceFinder;
class RankFocus;
class RankTable;
class RankViews;
class RecordSystem;
class RecordingOpener;
class RunControl;
class SessionEvents;
class StopSystem;
class StoplineSelection;
class TraceFollower;
class TravelCommands;
class VerbRules;

/// Carries out Stop at next race: it goes to a recorded race, or runs the job until one is found.
/// MessageSystem owns it.
class RaceExplorer : public QObject {

  public:
    RaceExplorer(Core& core, RecordSystem& record, StopSystem& stops, ControlSystem& control,
                 RaceFinder& raceFinder);

    void stopAtNextRace();
    [[nodiscard]] QString whyNot() const;
    [[nodiscard]] bool searching() const;
    void endSearch();

  private:
    struct RaceWalk {
        bool on = false;
        bool over = false;             ///< The job has stopped or ended, and its last events still count.
        std::set<CallRef> known;       ///< These races were found before the search.
        std::vector<EventIndex> where; ///< These were the ranks' events when one of them last moved.
        QElapsedTimer since;           ///< It runs from that move.
    };
    /// The first recorded race ahead of the ranks of the focus.
    [[nodiscard]] std::optional<Race> nextRecordedRace() const;
    void onRacesFound();
    /// Gives up if the ranks of the focus wait for stopped ranks outside it.
    void watch();
    void onStopped();

    SessionEvents& m_events;
    const RankTable& m_ranks;
    Notices& m_notices;
    const RankFocus& m_focus;
    const CurrentRecording& m_recording;
    const RecordingOpener& m_opener;
    const RankViews& m_views;
    StoplineSelection& m_selection;
    TraceFollower& m_follower;
    const VerbRules& m_rules;
    TravelCommands& m_travel;
    JobCommands& m_jobCommands;
    RunControl& m_runControl;
    RaceFinder& m_raceFinder;

    RaceWalk m_raceWalk;
};

} // namespace stopline::replay
