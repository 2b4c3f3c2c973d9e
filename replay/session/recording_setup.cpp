#include "replay/session/recording_setup.h"

#include "replay/job/rank_table.h"
#include "replay/rewind/rewind_control.h"
#include "replay/session/command_history.h"
#include "replay/session/current_recording.h"
#include "replay/session/execution_store.h"
#include "replay/session/rank_focus.h"
#include "replay/session/rank_targets.h"
#include "replay/session/replay_order.h"
#include "replay/session/session_events.h"
#include "replay/session/source_locator.h"
#include "replay/session/stopline_selection.h"

#include <utility>

namespace stopline::replay {

RecordingSetup::RecordingSetup(SessionEvents& events, RankTable& ranks, const RewindControl& rewind,
                               RankFocus& focus, CurrentRecording& recording, SourceLocator& sources,
                               RankTargets& targets, CommandHistory& history, StoplineSelection& selection,
                               ReplayOrder& order, ExecutionStore& executions)
    : m_events(events), m_ranks(ranks), m_rewind(rewind), m_focus(focus), m_recording(recording),
      m_sources(sources), m_targets(targets), m_history(history), m_selection(selection), m_order(order),
      m_executions(executions) {}

void RecordingSetup::beginFresh() {
    emit discarding();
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
    m_recording.replace(std::move(recording));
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
    emit switched();
    m_history.clear();
    m_targets.clear();
    m_order.reset();
    onBranched();
}

} // namespace stopline::replay
