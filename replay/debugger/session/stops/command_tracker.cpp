#include "replay/debugger/session/stops/command_tracker.h"

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/rewind/cuts.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/gathered_signals.h"
#include "replay/debugger/session/core/rank_focus.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/stops/breakpoint_table.h"
#include "replay/debugger/session/stops/cut_planner.h"
#include "replay/debugger/session/stops/rank_views.h"
#include "replay/debugger/session/stops/stop_locator.h"

#include <QVector>

#include <algorithm>
#include <utility>

namespace stopline::replay {

CommandTracker::CommandTracker(Core& core, RecordSystem& record, const BreakpointTable& breakpoints,
                               const StopLocator& locator, const RankViews& views, const CutPlanner& planner)
    : m_events(core.events), m_gathered(core.gathered), m_ranks(core.ranks), m_focus(core.focus),
      m_breakpoints(breakpoints), m_locator(locator), m_views(views), m_history(record.history),
      m_planner(planner) {
    constexpr std::chrono::milliseconds kQuiet{100};
    m_furtherStops.setSingleShot(true);
    m_furtherStops.setInterval(kQuiet);
    m_furtherStops.callOnTimeout([this, &rewind = core.rewind] {
        if (!rewind.moving()) {
            noteStop();
        }
    });
}

Command CommandTracker::describe(Verb verb) const {
    Command command;
    command.shown.verb = verb;
    command.shown.focus = m_focus.get();
    command.before = m_planner.present();
    command.shown.before = m_planner.hasWholeRun() ? placesOf(command.before) : m_views.places();
    command.hits = m_breakpoints.hitCounts();
    return command;
}

void CommandTracker::begin(Verb verb) {
    m_isStopShown = false;
    m_furtherStops.stop();
    if (m_ranks.isExternal()) {
        return; // there is nothing to undo
    }
    Command command = describe(verb);
    const bool canReturn = m_ranks.alive() || (m_planner.hasWholeRun() && verb != Verb::Replay) ||
                           (m_ranks.retired() && verb != Verb::Replay);
    if (verb == Verb::Run || !canReturn) { // undo leads back to "not started"
        command.before.assign(std::size_t(m_ranks.count()), {});
        command.shown.before.assign(std::size_t(m_ranks.count()), {});
    }
    m_history.begin(std::move(command));
}

std::shared_ptr<bool> CommandTracker::suspend() {
    auto flag = std::make_shared<bool>(true);
    m_preparing = flag;
    return flag;
}

void CommandTracker::noteStopOf(const RankProcess& process) {
    if (m_gathered.isJobLarge() && m_isStopShown &&
        (process.ended() || !m_focus.get().contains(process.rank()))) {
        m_furtherStops.start();
    } else {
        noteStop();
    }
}

void CommandTracker::noteStop() {
    m_isStopShown = false;
    m_furtherStops.stop();
    if (const auto under = m_preparing.lock(); under && *under) {
        return;
    }
    // Every rank's stop comes here. Asking the last straggler first keeps the total linear.
    if (RankProcess* last = m_ranks.current(m_straggler);
        last != nullptr && m_focus.get().contains(m_straggler) && !m_locator.settled(last)) {
        return;
    }
    const auto all = m_focus.processes();
    const auto moving =
        std::find_if(all.rbegin(), all.rend(), [this](RankProcess* r) { return !m_locator.settled(r); });
    if (moving != all.rend()) {
        m_straggler = (*moving)->rank();
        return;
    }
    if (all.empty() || !m_ranks.complete() || (m_goesOn && m_goesOn())) {
        return;
    }
    m_isStopShown = true;
    m_gathered.flush();
    m_history.finish(m_views.places());
    listStop();
    // The stop of one rank also shows what the others have done meanwhile.
    emit commandFinished();
    emit m_events.verbsChanged();
    emit m_events.stopped();
    emit stopShown();
}

void CommandTracker::listStop() {
    QVector<StopWhy> why;
    for (int i = 0; i < m_ranks.count(); ++i) {
        const RankBrief view = m_views.brief(RankId(i));
        why.push_back(view.phase == RankPhase::Stopped ? view.why : StopWhy::None);
    }
    m_history.addStop(m_views.places(), std::move(why));
}

} // namespace stopline::replay
