#pragma once

#include "replay/model/recording/recording.h"

#include <QObject>

#include <memory>

namespace stopline::replay {

struct Core;
class CurrentRecording;
class ExecutionStore;
class Notices;
class RankTable;
class SessionEvents;
class StoplineSelection;
class TraceFollower;

/// Restarts the timeline at a later event when it exceeds its limit, or when a rank has overwritten unread
/// events. RecordSystem owns it.
class EventTrimmer : public QObject {

  public:
    EventTrimmer(Core& core, CurrentRecording& recording, StoplineSelection& selection,
                 ExecutionStore& executions, TraceFollower& follower);

    /// Schedules a trim if one is due, and reports once where the rank's history starts.
    void check(RankId rank);
    /// Performs a scheduled trim now.
    void flush();
    /// Performs it only if the rank has events that wait for it. The decision of flush() looks at all ranks.
    void flushFor(RankId rank);

  private:
    /// A trim replaces the timeline, so it cannot run while a trace is being read.
    void schedule();
    /// Keeps the events before a gap as an execution of their own.
    void keepEarlier(std::unique_ptr<Recording> before);

    SessionEvents& m_events;
    const RankTable& m_ranks;
    Notices& m_notices;
    CurrentRecording& m_recording;
    StoplineSelection& m_selection;
    ExecutionStore& m_executions;
    TraceFollower& m_follower;

    bool m_startingAnew = false; ///< A trim is scheduled.
};

} // namespace stopline::replay
