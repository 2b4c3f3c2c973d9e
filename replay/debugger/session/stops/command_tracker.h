#pragma once

#include <QObject>
#include <QTimer>

#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/session/record/undo_stack.h"

#include <memory>

namespace stopline::replay {

class BreakpointTable;
class GatheredSignals;
class UndoStack;
struct Core;
class CutPlanner;
class RankFocus;
class RankProcess;
class RankTable;
class RankViews;
class RecordSystem;
class SessionEvents;
class StopLocator;

/// Enters commands into the history and detects when their ranks have all stopped. StopSystem owns it.
class CommandTracker : public QObject {
    Q_OBJECT
  public:
    CommandTracker(Core& core, RecordSystem& record, const BreakpointTable& breakpoints,
                   const StopLocator& locator, const RankViews& views, const CutPlanner& planner);

    /// A command that starts from the present state.
    [[nodiscard]] Command describe(Verb verb) const;
    void begin(Verb verb);
    /// Suspends noteStop() while the returned flag exists and is true.
    std::shared_ptr<bool> suspend();
    /// Call when a rank has stopped or ended. Finishes the command if it was the last one of the focus.
    void noteStop();
    /// The same for one process. A stop that has been shown can be followed by the ends of all ranks, or by
    /// the stops of those outside the focus. A large job shows these together.
    void noteStopOf(const RankProcess& process);
    /// The function is asked before a command finishes. It returns true if it lets the command go on.
    void setSequel(std::function<bool()> goesOn) { m_goesOn = std::move(goesOn); }
    /// Adds where all ranks stand to the list of stops.
    void listStop();

  signals:
    void commandFinished(); ///< It comes before SessionEvents::stopped().
    void stopShown();       ///< It comes after SessionEvents::stopped().

  private:
    SessionEvents& m_events;
    GatheredSignals& m_gathered;
    const RankTable& m_ranks;
    const RankFocus& m_focus;
    const BreakpointTable& m_breakpoints;
    const StopLocator& m_locator;
    const RankViews& m_views;
    UndoStack& m_history;
    const CutPlanner& m_planner;

    std::weak_ptr<bool> m_preparing;
    std::function<bool()> m_goesOn;
    RankId m_straggler{0};
    bool m_isStopShown = false; ///< No rank of the focus has been seen moving since the last stop.
    QTimer m_furtherStops;
};

} // namespace stopline::replay
