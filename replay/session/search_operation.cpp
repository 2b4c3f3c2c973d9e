#include "replay/session/search_operation.h"

#include "replay/job/rank_table.h"
#include "replay/rewind/cuts.h"
#include "replay/rewind/past_processes.h"
#include "replay/rewind/rewind_control.h"
#include "replay/session/command_tracker.h"
#include "replay/session/current_recording.h"
#include "replay/session/cut_planner.h"
#include "replay/session/rank_focus.h"
#include "replay/session/rewind_operation.h"
#include "replay/session/session_events.h"
#include "replay/session/travel_commands.h"
#include "replay/session/verb_rules.h"

#include <QTimer>

namespace stopline::replay {

SearchOperation::SearchOperation(SessionEvents& events, const RankTable& ranks, RewindControl& rewind,
                                 const PastProcesses& pasts, RankFocus& focus,
                                 const CurrentRecording& recording, const CutPlanner& planner,
                                 CommandTracker& tracker, const VerbRules& rules, RewindOperation& operation,
                                 TravelCommands& travel)
    : m_events(events), m_ranks(ranks), m_rewind(rewind), m_pasts(pasts), m_focus(focus),
      m_recording(recording), m_planner(planner), m_tracker(tracker), m_rules(rules), m_operation(operation),
      m_travel(travel) {
    connect(&events, &SessionEvents::operationFinished, this, &SearchOperation::onOperationFinished);
    connect(&events, &SessionEvents::jobEnded, this, [this] {
        if (m_stage == Stage::Searching) {
            end(tr("the job has ended"));
        }
    });
}

QString SearchOperation::whyNot() const {
    if (m_rules.blocked(Verb::Go)) {
        return m_rules.whyNot(Verb::Go);
    }
    if (m_pasts.settings().domino) {
        return tr("searching the past needs every message, so run without --data=domino");
    }
    const QString why = m_pasts.whyUnusable();
    return why.isEmpty() ? why : tr("searching the past needs checkpoints, but %1").arg(why);
}

Status SearchOperation::begin(Verb verb, const std::function<void()>& work) {
    const bool revives = !m_ranks.anyoneLives() && m_recording.hasEvents() && !m_rules.blocked(Verb::Go) &&
                         m_pasts.settings().mode != RewindMode::Rerun;
    if (const QString why = whyNot(); !why.isEmpty() && !revives) {
        return Error{ErrorCode::Unavailable, why};
    }
    m_verb = verb;
    m_stage = Stage::Surveying;
    ++m_serial;
    cancelQueries();
    m_operation.survey([this, revives, work] { revives ? revive(work) : search(work); });
    return Unit{};
}

void SearchOperation::revive(const std::function<void()>& work) {
    const Timeline& timeline = m_recording.timeline();
    Cut last;
    for (int rank = 0; rank < timeline.rankCount(); ++rank) {
        const auto call = timeline.callAt(RankId(rank), timeline.lastEvent(RankId(rank)));
        last.push_back({call ? timeline.call(*call).begin : EventIndex(0), false});
    }
    if (m_travel.refusesPlaces(targetsOf(last))) {
        return;
    }
    m_stage = Stage::Reviving;
    m_tracker.begin(Verb::Go);
    m_operation.start(m_verb, targetsOf(last), [this, work](bool arrived) {
        if (arrived) {
            QTimer::singleShot(0, this, [this, work] { whyNot().isEmpty() ? search(work) : end(whyNot()); });
        }
    });
}

void SearchOperation::search(const std::function<void()>& work) {
    m_stage = Stage::Searching;
    m_survey = m_rewind.survey([] {});
    showProgress(tr("searching"));
    work();
}

void SearchOperation::showProgress(const QString& text) {
    if (m_stage == Stage::Searching) {
        m_operation.setSearchProgress(tr("%1: %2").arg(verbName(m_verb), text));
    }
}

void SearchOperation::ask(RankId rank, const seek::Query& query, const SeekClient::Handler& handler) {
    if (RankProcess* live = m_ranks.live(rank)) {
        connect(&SeekClient::of(*live), &SeekClient::progressed, this, &SearchOperation::showProgress,
                Qt::UniqueConnection);
        SeekClient::of(*live).ask(query, whileSearching(handler));
    } else {
        seek::Answer answer;
        answer.error = "has no process; replay the whole job to search it";
        handler(answer);
    }
}

void SearchOperation::cancelQueries() {
    for (RankProcess* live : m_ranks.liveProcesses()) {
        SeekClient::of(*live).cancel();
    }
}

void SearchOperation::moveTo(const std::map<RankId, Target>& targets) {
    if (const QString why = m_pasts.whyUnusable(); !why.isEmpty()) {
        end(why);
        return;
    }
    std::vector<Target> to = m_planner.present();
    for (const auto& [rank, target] : targets) {
        (to.at(std::size_t(rank.value())) = target).alone = true;
    }
    if (const RankId first = targets.begin()->first; !targets.contains(m_focus.shown())) {
        m_focus.get().contains(first) ? m_focus.setShown(first) : m_focus.set({first});
    }
    m_stage = Stage::Moving;
    m_rewind.cancelSurvey();
    m_travel.travelTo(m_verb, std::move(to));
}

void SearchOperation::end(const QString& problem) {
    m_stage = Stage::Moving;
    m_rewind.cancelSurvey();
    emit m_events.verbsChanged();
    emit m_events.operationFinished(problem.isEmpty(), problem);
}

void SearchOperation::onOperationFinished(bool ok, const QString& text) {
    // A command that is refused meanwhile reports its failure by the same signal.
    if (m_stage == Stage::Idle || m_rules.busy() || (m_stage == Stage::Reviving && ok)) {
        return;
    }
    m_stage = Stage::Idle;
    m_result = ok ? Status(Unit{}) : Error{ErrorCode::Unavailable, text};
    if (!ok) {
        cancelQueries();
    }
    m_operation.setSearchProgress({});
    emit finished(ok);
}

} // namespace stopline::replay
