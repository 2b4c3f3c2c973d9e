#pragma once

#include "app/dispatch/invocation.h"

#include <set>

namespace stopline::app {

/// Performs the StopActions of a dispatcher: the commands of breakpoints that ranks hit while they run
/// forward, and the displays. It works from the event loop, beside a verb that waits. A ScriptRunner or a
/// RequestPerformer owns it, and the dispatcher must outlive it.
class StopActor : public QObject {
  public:
    using Report = std::function<void(const ScriptLine&, const Reply&)>;

    /// `announce` is called before the actions of a stop, unless they are silent.
    StopActor(Dispatcher& dispatcher, Report report, std::function<void()> announce);

    /// The focus may be lent to the commands of a breakpoint, so no other verb must start. The end of that
    /// time comes with RunTracker::changed().
    [[nodiscard]] bool busy() const { return m_work && !m_work->isFinished(); }
    /// While suspended, breakpoints only stop. Commands that would continue could otherwise outrun a pause.
    void setSuspended(bool suspended);
    /// Starts to print the displays, if a focused rank has moved since they were last printed.
    void showDisplays();

  private:
    void noteRank(RankId rank);
    void startCommands();
    void retryCommands();
    void start(Command::Handler handler);
    Task<> performCommands(Context& c);
    Task<> performDisplay(Context& c);

    Dispatcher& m_dispatcher;
    replay::UsesAll m_session;
    Report m_report;
    std::function<void()> m_announce;
    QTimer m_gathering;
    std::unique_ptr<Invocation> m_work;
    bool m_suspended = false;
    /// Commands are due, but a resume, an operation or other commands are in their way.
    bool m_postponed = false;
    std::set<RankId> m_runningForward;
    std::map<int, QVector<RankId>> m_hits; ///< The ranks whose commands are due, by breakpoint id.
    /// For each stopped rank, this holds its event, its line and whether it is in the past.
    std::map<RankId, std::tuple<EventIndex, int, bool>> m_stops;
    std::set<RankId> m_moved;
};

} // namespace stopline::app
