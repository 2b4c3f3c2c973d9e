#pragma once

#include "replay/session/session_types.h"

#include <QString>

namespace stopline::replay {

class DepartureMonitor;
class ExecutionSwitcher;
class LaunchFiles;
class Notices;
class RankTable;
class RewindControl;
class SessionEvents;
class TraceFollower;

/// Reports a departure, frees the ranks from the recorded order and branches the recording.
class DepartureHandler {

  public:
    DepartureHandler(SessionEvents& events, const RankTable& ranks, RewindControl& rewind, Notices& notices,
                     const LaunchFiles& launchFiles, DepartureMonitor& departures, TraceFollower& follower,
                     ExecutionSwitcher& switcher);

    void handle(const Departure& found, const QString& text, const QString& remedy);

  private:
    SessionEvents& m_events;
    const RankTable& m_ranks;
    RewindControl& m_rewind;
    Notices& m_notices;
    const LaunchFiles& m_launchFiles;
    DepartureMonitor& m_departures;
    TraceFollower& m_follower;
    ExecutionSwitcher& m_switcher;
};

} // namespace stopline::replay
