#include "replay/debugger/session/control/control_system.h"

#include "replay/debugger/rewind/checkpoint_rewinder.h"

namespace stopline::replay {

ControlSystem::ControlSystem(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs)
    : rules(core, record, stops), m_restartGuard(core, record),
      operation(core, record, stops, jobs, m_restartGuard), travel(core, record, stops, rules, operation),
      undoCommands(core, record, stops, jobs, rules, operation, travel),
      jobCommands(core, record, stops, jobs, rules, operation),
      m_pastRunner(core, record, stops, operation, m_restartGuard),
      m_bookmarks(core, record, stops, rules, operation, travel),
      runControl(core, stops, rules, operation, m_pastRunner),
      controlApi(record.opener, rules, operation, jobCommands, runControl), travelApi(travel, undoCommands),
      savingApi(core, record, stops, jobs.files(), rules, m_bookmarks),
      history(core, record, stops, jobs, rules, operation),
      savedRanks(core, record, stops, jobs, rules, operation, history) {
    addRewinders(core, record, stops, jobs);
    jobs.setSavedRanks(savedRanks);
    jobs.setRestorer([this](const std::vector<Target>& ends) { m_bookmarks.restore(ends); });
    QObject::connect(&jobCommands, &JobCommands::killing, [&jobs] { jobs.closeExternal(); });
    QObject::connect(&jobCommands, &JobCommands::killing, &record.loader, &PartialLoader::expectEnd);
}

void ControlSystem::addRewinders(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs) {
    ReExecution::Services services;
    services.recording = [&record]() -> const Recording& { return record.recording.get(); };
    services.restartJob = [this, &core, &record, &jobs](const std::vector<Target>& to) {
        m_restartGuard.announce(core.rewind.fallbackReasons().value(0), to);
        jobs.jobControl.start({true, to, [&record] { record.order.sayThreads(); }});
    };
    services.close = [&stops](std::vector<Target> to) { return stops.planner.closed(std::move(to)); };
    services.mayRestart = [this] { return m_restartGuard.allows(); };
    services.whyNoRestart = [this] { return m_restartGuard.whyNot(); };
    services.job = [&core] { return core.job.serial(); };
    services.clearBreakpoints = [&stops](RankProcess* rank, std::function<void()> done) {
        stops.breakpoints.clearFrom(rank, std::move(done));
    };
    core.rewind.add(std::make_unique<ReExecution>(core.ranks, services));
    core.rewind.add(std::make_unique<CheckpointRewinder>(core.ranks, core.pasts, std::move(services)));
}

} // namespace stopline::replay
