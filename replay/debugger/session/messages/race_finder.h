#pragma once

#include <QObject>
#include <QString>

#include "replay/model/message_races/races.h"

#include <vector>

namespace stopline::replay {

struct Core;
class CurrentRecording;
class RecordSystem;
class ReplayOrder;
class SessionEvents;
class SourceLocator;

/// Analyses the growing recording for races, a slice per turn of the event loop. MessageSystem owns it.
class RaceFinder : public QObject {
    Q_OBJECT
  public:
    RaceFinder(Core& core, RecordSystem& record);

    [[nodiscard]] const RaceAnalysis& analysis() const;
    /// The races as of the last finished(), ordered by rank and call.
    [[nodiscard]] const std::vector<Race>& found() const;
    void findSoon();
    [[nodiscard]] QString noRacesText() const;
    [[nodiscard]] QString describe(const Race& race) const;

  signals:
    void finished();

  private:
    void findSome();

    SessionEvents& m_events;
    CurrentRecording& m_recording;
    const SourceLocator& m_sources;
    const ReplayOrder& m_order;

    bool m_racesDue = false;  ///< findSome() is scheduled.
    bool m_racesWait = false; ///< findSome() waits for the order logs to be built.
    std::vector<Race> m_foundRaces;
};

} // namespace stopline::replay
