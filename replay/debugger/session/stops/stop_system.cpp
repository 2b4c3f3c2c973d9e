#include "replay/debugger/session/stops/stop_system.h"

#include "replay/model/describe/words.h"

namespace stopline::replay {

StopSystem::StopSystem(Core& core, RecordSystem& record)
    : breakpoints(core), targets(core, record.recording, breakpoints), m_locator(core, record),
      views(core, record, targets, m_locator), m_exits(core, views), assignments(core, record, targets),
      planner(core, record, targets, views, m_exits),
      tracker(core, record, breakpoints, m_locator, views, planner), runToLine(core), inspector(core),
      threads(core, targets, views, inspector), starter(core, breakpoints, tracker),
      stopHandler(core, record, targets, m_locator, m_exits, tracker, runToLine),
      router(core, record, breakpoints, starter, stopHandler),
      arrivals(core, breakpoints, targets, m_locator), rankApi(core, record, views) {
    QObject::connect(&inspector, &VariableInspector::assigned, &assignments, &AssignmentLog::add);
    QObject::connect(&core.ranks, &RankTable::currentChanged, &router,
                     [this](RankId rank, RankProcess* previous) {
                         breakpoints.leaveProcess(rank, previous);
                         targets.leaveProcess(rank);
                         inspector.selectFrame(rank, std::nullopt);
                         m_locator.forget(rank);
                         router.onCurrentChanged(rank);
                     });
    QObject::connect(&router, &RankRouter::gdbLost, [this, &core](RankProcess* rank) {
        breakpoints.leaveProcess(rank->rank(), nullptr);
        runToLine.leave(rank);
        if (core.rewind.moving() && !rank->link()->status().gdbOutdated &&
            rank->view().phase != RankPhase::Starting) {
            core.rewind.cancel(
                {.cause = QStringLiteral("the gdb of rank %1 has died").arg(rankText(rank->rank()))});
        }
    });
    QObject::connect(&stopHandler, &StopHandler::stopping, [this, &record](RankProcess* rank) {
        inspector.selectFrame(rank->rank(), std::nullopt);
        breakpoints.onStopped(rank);
        record.onStopping(rank);
    });
    QObject::connect(&stopHandler, &StopHandler::ending,
                     [&record](RankProcess* rank) { record.onEnding(rank); });
    QObject::connect(&tracker, &CommandTracker::commandFinished,
                     [&record] { record.follower.refresh([] {}); });
    QObject::connect(&tracker, &CommandTracker::stopShown, &targets, &RankTargets::askDetails);
}

} // namespace stopline::replay
