#pragma once

#include "replay/debugger/rewind/rewinder.h"
#include "replay/debugger/session/api/session_types.h"

#include <QString>

namespace stopline::replay {

struct Core;
class DepartureMonitor;
class ExecutionSwitcher;
class LaunchFiles;
class Notices;
class RankTable;
class RecordSystem;
class RewindControl;
class SessionEvents;
class TraceFollower;

/// Reports a departure, frees the ranks from the recorded order and branches the recording. JobSystem owns
/// it.
class DepartureHandler {

  public:
    DepartureHandler(Core& core, RecordSystem& record, ExecutionSwitcher& switcher);

    void handle(const Departure& found, const CancelReason& why, const QString& remedy);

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
