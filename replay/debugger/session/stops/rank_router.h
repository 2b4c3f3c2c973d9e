#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/stops/late_ranks.h"

#include <QHash>
#include <QObject>
#include <QStringList>

#include <set>

namespace stopline::replay {

class BreakpointTable;
struct Core;
class GatheredSignals;
class Notices;
class ProgramIo;
class RankStarter;
class RankTable;
class RecordSystem;
class SessionEvents;
class SourceLocator;
class StopHandler;
class TraceFollower;

/// Routes the signals of rank processes to the parts that handle them. Only a rank's current process is
/// heard, and only its live process supplies trace and output. StopSystem owns it.
class RankRouter : public QObject {
    Q_OBJECT
  public:
    RankRouter(Core& core, RecordSystem& record, BreakpointTable& breakpoints, RankStarter& starter,
               StopHandler& stopHandler);

    void addLive(RankProcess* rank);
    void onCurrentChanged(RankId rank);

  signals:
    /// The rank's current process has survived its gdb, whose breakpoints are gone.
    void gdbLost(stopline::replay::RankProcess* rank);

  private:
    void watch(RankProcess* rank);
    void watchGdb(RankProcess* rank);
    /// Withdraws the notices that its gdb or its agent does not answer.
    void endSilence(const RankProcess* rank);

    SessionEvents& m_events;
    GatheredSignals& m_gathered;
    const RankTable& m_ranks;
    Notices& m_notices;
    SourceLocator& m_sources;
    ProgramIo& m_io;
    BreakpointTable& m_breakpoints;
    TraceFollower& m_follower;
    RankStarter& m_starter;
    StopHandler& m_stopHandler;

    std::set<const RankProcess*> m_watched;
    QHash<const RankProcess*, QStringList> m_slowGdbNotices;
    LateRanks m_late;
};

} // namespace stopline::replay
