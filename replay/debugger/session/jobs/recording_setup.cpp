#include "replay/debugger/session/jobs/recording_setup.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/rank_focus.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/execution_store.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/replay_order.h"
#include "replay/debugger/session/record/source_locator.h"
#include "replay/debugger/session/record/stopline_selection.h"
#include "replay/debugger/session/record/undo_stack.h"
#include "replay/debugger/session/stops/rank_targets.h"
#include "replay/debugger/session/stops/stop_system.h"

#include <utility>

namespace stopline::replay {

RecordingSetup::RecordingSetup(Core& core, RecordSystem& record, StopSystem& stops)
    : m_events(core.events), m_ranks(core.ranks), m_rewind(core.rewind), m_focus(core.focus),
      m_recording(record.recording), m_sources(record.sources), m_targets(stops.targets),
      m_history(record.history), m_selection(record.selection), m_order(record.order),
      m_executions(record.executions), m_scope(core.job), m_notices(core.notices), m_launch(core.launch),
      m_opener(record.opener), m_io(record.io), m_follower(record.follower),
      m_breakpoints(stops.breakpoints) {}

void RecordingSetup::beginFresh() {
    m_order.cancel();
    m_follower.forget();
    m_notices.withdraw();
    m_opener.close();
    m_breakpoints.setHitCounts({});
    m_recording.execution() = {};
    m_recording.execution().spec = m_launch.next();
    m_executions.clear();
    m_ranks.setJobs(JobTable(m_ranks.firstCount()));
    m_focus.dropMissingRanks();
    m_recording.reset(m_ranks.count());
    m_history.clear();
    m_selection.clear();
    m_sources.forgetSymbols();
    emit m_events.timelineReplaced();
    emit m_events.stoplineChanged();
}

void RecordingSetup::resize(int count) {
    if (m_ranks.firstCount() == count) {
        return;
    }
    m_ranks.setJobs(JobTable(count));
    m_ranks.setLastViews({});
    m_order.cancel();
    m_recording.reset(count);
    m_executions.clear();
    m_sources.forgetSites();
    m_history.restartWith(std::size_t(count));
    m_selection.clear();
    m_focus.dropMissingRanks();
    emit m_events.timelineReplaced();
    emit m_events.ranksChanged();
    emit m_events.stoplineChanged();
    emit m_events.historyChanged();
}

void RecordingSetup::addJob(JobKey key, int count, const Spawner& spawner) {
    if (m_ranks.jobs().find(key) != nullptr) {
        return;
    }
    m_ranks.addJob(key, count, spawner);
    m_targets.addRanks();
    m_recording.edit().addJobs(m_ranks.jobs());
    m_history.growTo(std::size_t(m_ranks.count()));
    m_selection.growTo(std::size_t(m_ranks.count()));
    if (m_rewind.moving()) {
        m_rewind.active()->addRanks(m_ranks.count());
    }
    emit m_events.timelineChanged();
    emit m_events.ranksChanged();
}

void RecordingSetup::install(const JobTable& jobs, std::unique_ptr<Recording> recording) {
    resize(0);
    resize(jobs.all().empty() ? 0 : jobs.all().front().size);
    m_ranks.setJobs(jobs);
    m_recording.show({}, std::move(recording));
    m_scope.clear();
    m_io.announce();
    m_executions.clear();
    m_history.clearCommands();
}

void RecordingSetup::onBranched() {
    m_history.clearCommands();
    m_selection.clear();
    emit m_events.timelineReplaced();
    emit m_events.stoplineChanged();
    emit m_events.historyChanged();
    emit m_events.executionsChanged();
}

void RecordingSetup::onSwitched() {
    m_notices.withdraw();
    m_scope.clear();
    m_history.clear();
    m_targets.clear();
    onBranched();
}

} // namespace stopline::replay
