#pragma once

#include <QObject>

#include "replay/debugger/job/rank_process.h"

namespace stopline::replay {

class CommandTracker;
struct Core;
class EarlyExits;
class GatheredSignals;
class Notices;
class ProgramIo;
struct RankArrival;
class RankTable;
class RankTargets;
class RecordSystem;
class RewindControl;
class RunToLine;
class SessionEvents;
class StopLocator;
class TraceFollower;

/// Processes the stops and exits of the ranks' current processes. StopSystem owns it.
class StopHandler : public QObject {
    Q_OBJECT
  public:
    StopHandler(Core& core, RecordSystem& record, RankTargets& targets, StopLocator& locator,
                EarlyExits& exits, CommandTracker& tracker, RunToLine& runToLine);

    /// The rank holds at its threshold.
    void onArrived(RankProcess* rank);
    void onStopped(RankProcess* rank);
    void onEnded(RankProcess* rank);
    /// Ends the command at a stop at which the process has been waiting.
    void showAgain(RankProcess* rank, const RankArrival& stop);
    /// The interceptor calls it to let `hides` decide once the facts of the stop have come from gdb.
    void showLaterUnless(RankProcess* rank, const std::function<bool()>& hides);
    /// The interceptor is asked before a stop ends a command. It hides the stop by returning true.
    void setInterceptor(std::function<bool(RankProcess*)> interceptor) {
        m_interceptor = std::move(interceptor);
    }

  signals:
    /// Emitted before the stop or exit is shown.
    void stopping(stopline::replay::RankProcess* rank);
    void ending(stopline::replay::RankProcess* rank);

  private:
    [[nodiscard]] QString whyMpiWasNotCalled(RankProcess* rank) const;
    void onLocated(RankProcess* rank);
    void show(RankProcess* rank);

    SessionEvents& m_events;
    GatheredSignals& m_gathered;
    const RankTable& m_ranks;
    const RewindControl& m_rewind;
    Notices& m_notices;
    RankTargets& m_targets;
    StopLocator& m_locator;
    EarlyExits& m_exits;
    TraceFollower& m_follower;
    CommandTracker& m_tracker;
    RunToLine& m_runToLine;
    std::function<bool(RankProcess*)> m_interceptor;
    const ProgramIo& m_io;
};

} // namespace stopline::replay
