#include "replay/debugger/session/jobs/execution_switcher.h"

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/jobs/execution_outcome.h"
#include "replay/debugger/session/jobs/job_control.h"
#include "replay/debugger/session/jobs/recording_importer.h"
#include "replay/debugger/session/jobs/recording_setup.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/execution_store.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/trace_follower.h"
#include "replay/debugger/session/record/undo_stack.h"
#include "replay/debugger/session/stops/rank_views.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/model/describe/words.h"
#include "replay/model/order/order_log.h"
#include "replay/model/recording/recording.h"
#include "replay/model/timeline/timeline.h"

#include <csignal>
#include <memory>
#include <utility>
#include <vector>

namespace stopline::replay {

namespace {

/// The ranks of a kept execution, at the end of its recording and without processes.
std::vector<RankView> viewsAtEnd(std::vector<RankView> views, const Timeline& timeline) {
    views.resize(std::size_t(timeline.rankCount()));
    for (std::size_t i = 0; i < views.size(); ++i) {
        RankView& view = views[i];
        view.rank = RankId(std::int32_t(i));
        const EventIndex last = timeline.lastEvent(view.rank);
        view.insideMpi = last.value() > 0 && timeline.isBegin(view.rank, last);
        const bool itsEnd =
            view.phase == RankPhase::Exited && view.exitSignal == 0 && view.place.event == last;
        view.place = {last, view.insideMpi};
        view.location = {};
        if (!itsEnd) { // how it ended is not known any more
            view.phase = RankPhase::Exited;
            view.why = StopWhy::None;
            view.exitSignal = SIGTERM;
            view.detail = QObject::tr("shown without its processes");
        }
    }
    return views;
}

} // namespace

ExecutionSwitcher::ExecutionSwitcher(Core& core, RecordSystem& record, StopSystem& stops,
                                     ExecutionOutcome& outcome, RecordingSetup& setup,
                                     RecordingImporter& importer, JobControl& jobControl)
    : m_events(core.events), m_ranks(core.ranks), m_recording(record.recording), m_views(stops.views),
      m_history(record.history), m_executions(record.executions), m_outcome(outcome),
      m_follower(record.follower), m_setup(setup), m_importer(importer), m_jobControl(jobControl),
      m_io(record.io) {}

void ExecutionSwitcher::switchTo(int number) {
    emit aboutToSwitch();
    KeptExecution next = m_executions.take(number);
    m_outcome.noteKill();
    m_follower.forget();
    keepShown();
    m_jobControl.end();
    m_recording.show(std::move(static_cast<ExecutionState&>(next)), std::move(next.recording));
    m_ranks.setJobs(m_recording.get().jobs());
    m_ranks.setLastViews(viewsAtEnd(std::move(next.views), m_recording.timeline()));
    m_io.announce();
    m_setup.onSwitched();
    emit m_events.ranksChanged();
    emit m_events.verbsChanged();
}

void ExecutionSwitcher::branch(const Choice& choice, const QString& text) {
    emit aboutToSwitch();
    const Timeline& timeline = m_recording.timeline();
    const ChosenMessage chosen{choice.race.call.rank, timeline.call(choice.race.call).begin, choice.sender,
                               choice.sendBegin, choice.race.send};
    std::vector<OrderEntries> planned;
    planned.reserve(std::size_t(timeline.rankCount()));
    for (int i = 0; i < timeline.rankCount(); ++i) {
        planned.push_back(plannedOrder(timeline, RankId(i), choice));
    }
    m_outcome.noteKill();
    m_jobControl.end();
    m_follower.forget();
    m_importer.prepareReplay();
    std::unique_ptr<Recording> next =
        m_recording.get().upTo(choice.upTo, std::move(planned), choice.race.call);
    keepShown();
    m_executions.branch(text, chosen);
    // The branch need not repeat the output, nor the data that was sent after the choice.
    ExecutionState& execution = m_recording.execution();
    execution.io.recorded.clear();
    execution.values.forgetSentAfter(choice.upTo);
    m_recording.replace(std::move(next));
    m_setup.onSwitched();
    emit m_events.timelineChanged();
}

void ExecutionSwitcher::branchAt(const Departure& found) {
    const QString place =
        QStringLiteral("event %1 of rank %2").arg(found.event.value()).arg(rankText(found.rank));
    KeptExecution kept = m_executions.snapshot();
    kept.io.outputs = m_io.recordedOutput();
    kept.head.outcome = kept.head.end.isEmpty() ? QStringLiteral("left at %1").arg(place)
                                                : QStringLiteral("%1; left at %2").arg(kept.head.end, place);
    kept.commands = m_history.done();
    kept.recording = m_recording.edit().branch();
    m_executions.keep(std::move(kept));
    m_executions.branch(QStringLiteral("departed at %1").arg(place), std::nullopt);
    for (const RankProcess* rank : m_ranks.liveProcesses()) {
        m_recording.execution().values.set(rank->rank(), rank->link()->values());
    }
    m_setup.onBranched();
}

void ExecutionSwitcher::keepShown() {
    KeptExecution kept = m_executions.snapshot();
    kept.head.outcome = m_outcome.text();
    kept.commands = m_history.done();
    for (int i = 0; i < m_ranks.count(); ++i) {
        kept.views.push_back(m_views.view(RankId(i)));
    }
    kept.recording = m_recording.replace(std::make_unique<Recording>(0));
    m_executions.keep(std::move(kept));
}

} // namespace stopline::replay
