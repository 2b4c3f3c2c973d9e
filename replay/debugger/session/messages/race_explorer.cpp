#include "replay/debugger/session/messages/race_explorer.h"

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/control/control_system.h"
#include "replay/debugger/session/control/job_commands.h"
#include "replay/debugger/session/control/run_control.h"
#include "replay/debugger/session/control/travel_commands.h"
#include "replay/debugger/session/control/verb_rules.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/core/rank_focus.h"
#include "replay/debugger/session/messages/race_finder.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/recording_opener.h"
#include "replay/debugger/session/record/stopline_selection.h"
#include "replay/debugger/session/record/trace_follower.h"
#include "replay/debugger/session/stops/rank_views.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/model/describe/words.h"

#include <QStringList>
#include <QVector>

#include <utility>

namespace stopline::replay {

RaceExplorer::RaceExplorer(Core& core, RecordSystem& record, StopSystem& stops, ControlSystem& control,
                           RaceFinder& raceFinder)
    : m_events(core.events), m_ranks(core.ranks), m_notices(core.notices), m_focus(core.focus),
      m_recording(record.recording), m_opener(record.opener), m_views(stops.views),
      m_selection(record.selection), m_follower(record.follower), m_rules(control.rules),
      m_travel(control.travel), m_jobCommands(control.jobCommands), m_runControl(control.runControl),
      m_raceFinder(raceFinder) {
    connect(&m_raceFinder, &RaceFinder::finished, this, &RaceExplorer::onRacesFound);
    connect(&m_follower, &TraceFollower::watched, this, &RaceExplorer::watch);
    connect(&m_events, &SessionEvents::stopped, this, &RaceExplorer::onStopped);
}

void RaceExplorer::stopAtNextRace() {
    if (const QString why = whyNot(); !why.isEmpty()) {
        m_notices.refuse(why);
        return;
    }
    if (const auto race = nextRecordedRace()) {
        m_selection.setPoint(Point{race->call, false});
        m_selection.setStopline(Frontier::Past);
        m_notices.say(Severity::Info, tr("Next race: %1.").arg(m_raceFinder.describe(*race)));
        emit m_events.raceReached(race->call);
        m_travel.go();
        return;
    }
    std::set<CallRef> known;
    const bool lives = m_ranks.anyoneLives();
    for (const Race& race : m_raceFinder.found()) {
        if (lives) {
            known.insert(race.call);
        }
    }
    if (lives) {
        m_runControl.continueRun();
    } else {
        m_jobCommands.run();
    }
    m_raceWalk = {true, false, std::move(known), {}, {}};
    m_follower.setWatching(true);
    emit m_events.verbsChanged();
}

QString RaceExplorer::whyNot() const {
    if (m_rules.busy()) {
        return m_rules.whyNot(Verb::Replay);
    }
    if (m_raceWalk.on) {
        return tr("the job is running to the next race; Pause stops it");
    }
    if (nextRecordedRace()) {
        return m_opener.whyNot(Verb::Go);
    }
    if (m_opener.opened() != nullptr) {
        return m_raceFinder.noRacesText();
    }
    if (m_ranks.anyoneLives()) {
        return m_rules.whyNot(Verb::Continue);
    }
    return m_recording.hasEvents() ? m_raceFinder.noRacesText() : m_rules.whyNot(Verb::Run);
}

bool RaceExplorer::searching() const {
    return m_raceWalk.on;
}

void RaceExplorer::endSearch() {
    if (m_raceWalk.on) {
        m_raceWalk = {};
        m_follower.setWatching(false);
        emit m_events.verbsChanged();
    }
}

std::optional<Race> RaceExplorer::nextRecordedRace() const {
    const Timeline& timeline = m_recording.timeline();
    const bool lives = m_ranks.anyoneLives();
    std::optional<Race> next;
    TimeNs nextTime = 0;
    for (int i = 0; i < timeline.rankCount(); ++i) {
        const RankId rank(i);
        if (!m_focus.get().contains(rank)) {
            continue;
        }
        const Place now = lives ? m_views.brief(rank).place : Place{};
        // Asked for with each change of a rank: by bisection.
        const auto at = std::partition_point(
            m_raceFinder.found().begin(), m_raceFinder.found().end(), [&](const Race& race) {
                return race.call.rank < rank ||
                       (race.call.rank == rank && Place{timeline.call(race.call).begin, false} <= now);
            });
        if (at == m_raceFinder.found().end() || at->call.rank != rank) {
            continue;
        }
        const TimeNs time = timeline.axisTime(rank, timeline.call(at->call).begin);
        if (!next || time < nextTime) {
            next = *at;
            nextTime = time;
        }
    }
    return next;
}

void RaceExplorer::onRacesFound() {
    if (!m_raceWalk.on) {
        return;
    }
    for (const Race& race : m_raceFinder.found()) {
        if (m_raceWalk.known.count(race.call) == 0 && m_focus.get().contains(race.call.rank)) {
            const bool stands = m_raceWalk.over;
            endSearch();
            if (!stands) {
                m_runControl.pause();
            }
            m_notices.say(Severity::Info, QStringLiteral("A race: %1.").arg(m_raceFinder.describe(race)),
                          QStringLiteral("It shows only when the other message is sent, so the ranks have "
                                         "gone further: Go to stopline takes them to it."));
            m_selection.setPoint(Point{race.call, false});
            m_selection.setStopline(Frontier::Past);
            emit m_events.raceReached(race.call);
            return;
        }
    }
    if (m_raceWalk.over) {
        endSearch();
        if (!m_ranks.anyoneLives()) {
            m_notices.say(Severity::Info,
                          QStringLiteral("The job has ended, and %1.").arg(m_raceFinder.noRacesText()));
        }
    }
}

void RaceExplorer::watch() {
    constexpr qint64 kStandsMs = 2000; // what a rank waits for may be on its way
    if (!m_raceWalk.on || m_focus.get().all() || !m_ranks.alive()) {
        return;
    }
    std::vector<EventIndex> where;
    QVector<RankId> waiting;
    QVector<RankId> stopped;
    for (const RankProcess* rank : m_ranks.processes()) {
        const agent::RankStatus& status = rank->link()->status();
        where.push_back(status.event);
        if (rank->ended()) {
            continue;
        }
        if (rank->stopped()) {
            stopped << rank->rank();
        } else if (rank->view().phase == RankPhase::Running && status.insideCall && !status.inHold) {
            waiting << rank->rank();
        } else {
            where.clear(); // this one may do anything
            break;
        }
    }
    if (where.empty() || where != m_raceWalk.where || !m_raceWalk.since.isValid()) {
        m_raceWalk.where = where;
        m_raceWalk.since.start();
        return;
    }
    if (waiting.isEmpty() || stopped.isEmpty() || m_raceWalk.since.elapsed() < kStandsMs) {
        return;
    }
    QStringList calls;
    for (const RankId rank : waiting) {
        const RankView view = m_views.latest(rank);
        calls << QStringLiteral("rank %1 waits in %2 (event %3)")
                     .arg(rankText(rank), view.callName.isEmpty() ? QStringLiteral("MPI") : view.callName)
                     .arg(view.place.event.value());
    }
    const QString why = QStringLiteral("No race was found: %1, while %2 %3 stopped, outside of the focus")
                            .arg(calls.join(QStringLiteral(", ")), rankListText(stopped),
                                 stopped.size() == 1 ? QStringLiteral("is") : QStringLiteral("are"));
    m_runControl.pause(); // which ends it
    m_notices.refuse(why, QStringLiteral("Set the focus to all ranks, and give the command again."));
}

void RaceExplorer::onStopped() {
    if (m_raceWalk.on) {
        m_follower.refresh([this] {
            m_raceWalk.over = m_raceWalk.on;
            m_raceFinder.findSoon();
        });
    }
}

} // namespace stopline::replay
