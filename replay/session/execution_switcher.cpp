#include "replay/session/execution_switcher.h"

#include "replay/describe/words.h"
#include "replay/job/rank_process.h"
#include "replay/job/rank_table.h"
#include "replay/order/order_log.h"
#include "replay/recording/recording.h"
#include "replay/session/command_history.h"
#include "replay/session/current_recording.h"
#include "replay/session/execution_outcome.h"
#include "replay/session/execution_snapshots.h"
#include "replay/session/execution_store.h"
#include "replay/session/job_control.h"
#include "replay/session/rank_views.h"
#include "replay/session/recording_importer.h"
#include "replay/session/recording_setup.h"
#include "replay/session/session_events.h"
#include "replay/session/trace_follower.h"
#include "replay/timeline/timeline.h"

#include <memory>
#include <utility>
#include <vector>

namespace stopline::replay {

ExecutionSwitcher::ExecutionSwitcher(SessionEvents& events, const RankTable& ranks,
                                     CurrentRecording& recording, const RankViews& views,
                                     const CommandHistory& history, ExecutionStore& executions,
                                     ExecutionOutcome& outcome, ExecutionSnapshots& snapshots,
                                     TraceFollower& follower, RecordingSetup& setup,
                                     RecordingImporter& importer, JobControl& jobControl)
    : m_events(events), m_ranks(ranks), m_recording(recording), m_views(views), m_history(history),
      m_executions(executions), m_outcome(outcome), m_snapshots(snapshots), m_follower(follower),
      m_setup(setup), m_importer(importer), m_jobControl(jobControl) {}

void ExecutionSwitcher::switchTo(int number) {
    emit aboutToSwitch();
    KeptExecution next = m_executions.take(number);
    m_outcome.noteKill();
    m_follower.forget();
    keepShown();
    m_jobControl.end();
    m_executions.setShown(next.head);
    m_snapshots.restore(std::move(next));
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
    m_snapshots.forgetResultsAfter(choice.upTo);
    m_recording.replace(std::move(next));
    m_setup.onSwitched();
    emit m_events.timelineChanged();
}

void ExecutionSwitcher::branchAt(const Departure& found) {
    const QString place =
        QStringLiteral("event %1 of rank %2").arg(found.event.value()).arg(rankText(found.rank));
    KeptExecution kept = m_snapshots.saveRecorded();
    kept.head = m_executions.shown();
    kept.head.outcome = kept.head.end.isEmpty() ? QStringLiteral("left at %1").arg(place)
                                                : QStringLiteral("%1; left at %2").arg(kept.head.end, place);
    kept.commands = m_history.done();
    kept.recording = m_recording.edit().branch();
    m_executions.keep(std::move(kept));
    m_executions.branch(QStringLiteral("departed at %1").arg(place), std::nullopt);
    for (const RankProcess* rank : m_ranks.liveProcesses()) {
        m_snapshots.adoptValues(rank);
    }
    m_setup.onBranched();
}

void ExecutionSwitcher::keepShown() {
    KeptExecution kept = m_snapshots.save();
    kept.head = m_executions.shown();
    kept.head.outcome = m_outcome.text();
    kept.commands = m_history.done();
    for (int i = 0; i < m_ranks.count(); ++i) {
        kept.views.push_back(m_views.view(RankId(i)));
    }
    kept.recording = m_recording.replace(std::make_unique<Recording>(0));
    m_executions.keep(std::move(kept));
}

} // namespace stopline::replay
