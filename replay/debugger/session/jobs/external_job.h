#pragma once

#include "replay/debugger/job/launch/external_ranks.h"
#include "replay/debugger/job/rank_process.h"

namespace stopline::replay {

struct Core;
class LaunchSettings;
class Notices;
class RankFocus;
class RankRouter;
class RankTable;
class RecordingSetup;
class SessionEvents;
class StopSystem;

/// Makes attached processes or core files the ranks of the session. They have no trace. JobSystem owns this
/// object.
class ExternalJob : public QObject {
  public:
    ExternalJob(Core& core, StopSystem& stops, RecordingSetup& setup);
    /// There must be no job. The ranks stop where they are.
    void open(const ExternalRanks& job);
    /// Detaches, or closes the core files. SessionEvents::jobEnded() follows.
    void close();

  private:
    RankProcess* start(RankId rank, const ExternalRanks::Rank& source, agent::AgentLink* link);
    void onEnded();

    SessionEvents& m_events;
    RankTable& m_ranks;
    Notices& m_notices;
    const LaunchSettings& m_launch;
    RankFocus& m_focus;
    RankRouter& m_router;
    RecordingSetup& m_setup;
    std::vector<RankProcess*> m_processes;
    QString m_closing; ///< It holds the summary once close() was called.
};

} // namespace stopline::replay
