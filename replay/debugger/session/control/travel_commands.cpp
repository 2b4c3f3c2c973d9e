#include "replay/debugger/session/control/travel_commands.h"

#include "replay/debugger/job/verdicts.h"
#include "replay/debugger/rewind/cuts.h"
#include "replay/debugger/rewind/past_processes.h"
#include "replay/debugger/session/control/rewind_operation.h"
#include "replay/debugger/session/control/verb_rules.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/core/rank_focus.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/stopline_selection.h"
#include "replay/debugger/session/record/undo_stack.h"
#include "replay/debugger/session/stops/command_tracker.h"
#include "replay/debugger/session/stops/cut_planner.h"
#include "replay/debugger/session/stops/rank_views.h"
#include "replay/debugger/session/stops/stop_system.h"

#include <QString>

#include <utility>

namespace stopline::replay {

namespace {

/// By rank, of those that may differ from the live run.
std::map<std::size_t, EventIndex> exactPlaces(const RankViews& views, const PastProcesses& pasts) {
    std::map<std::size_t, EventIndex> places;
    for (std::size_t i = 0, count = views.places().size(); i < count; ++i) {
        const RankId rank{int(i)};
        if (const auto event = pasts.nearestExactEvent(rank);
            event && mayDiffer(views.view(rank)) && views.view(rank).build == 0) {
            places.emplace(i, *event);
        }
    }
    return places;
}

} // namespace

TravelCommands::TravelCommands(Core& core, RecordSystem& record, StopSystem& stops, const VerbRules& rules,
                               RewindOperation& operation)
    : m_notices(core.notices), m_focus(core.focus), m_views(stops.views), m_history(record.history),
      m_selection(record.selection), m_recording(record.recording), m_planner(stops.planner),
      m_tracker(stops.tracker), m_rules(rules), m_operation(operation), m_pasts(core.pasts) {}

void TravelCommands::go() {
    const QString why = m_rules.whyNot(Verb::Go);
    const std::optional<Line> line = m_selection.stopline();
    if (!why.isEmpty() || !line) {
        m_notices.refuse(why);
        return;
    }
    if (refusesPlaces(targetsOf(line->cut))) {
        return;
    }
    if (const auto rank = m_selection.stoplineRank(); rank && m_focus.get().contains(*rank)) {
        m_focus.setShown(*rank);
    }
    m_operation.survey([this, to = targetsOf(line->cut)] { travelTo(Verb::Go, to); });
}

void TravelCommands::bring(const std::vector<std::optional<Place>>& places) {
    if (m_rules.blocked(Verb::Go)) {
        m_notices.refuse(m_rules.whyNot(Verb::Go));
        return;
    }
    m_operation.survey([this, places] {
        std::vector<Target> to = m_planner.present();
        for (std::size_t i = 0; i < std::min(to.size(), places.size()); ++i) {
            if (places[i]) {
                to[i] = targetsOf({*places[i]}).front();
            }
        }
        const bool closed = m_recording.timeline().isClosed(placesOf(to));
        for (Target& target : to) {
            target.alone = !closed;
        }
        if (!refusesPlaces(to)) {
            travelTo(Verb::Go, to);
        }
    });
}

void TravelCommands::rollback() {
    oneCall(Verb::Rollback);
}

void TravelCommands::forward() {
    oneCall(Verb::Forward);
}

void TravelCommands::present() {
    if (const QString why = m_rules.whyNot(Verb::Present); !why.isEmpty()) {
        m_notices.refuse(why);
        return;
    }
    m_operation.survey([this] {
        std::vector<Target> to = m_planner.present();
        for (std::size_t i = 0; i < to.size(); ++i) {
            if (const RankArrival* live = m_pasts.present(RankId(int(i)))) {
                to[i] = live->target;
            }
            to[i].alone = true;
        }
        m_pasts.discardChanges();
        travelTo(Verb::Present, m_planner.hasWholeRun() ? m_planner.openingPlaces() : to);
    });
}

QString TravelCommands::whyNotExact() const {
    if (m_rules.blocked(Verb::Go)) {
        return m_rules.whyNot(Verb::Go);
    }
    return exactPlaces(m_views, m_pasts).empty()
               ? QObject::tr("no rank is marked as differing from the live run")
               : QString();
}

void TravelCommands::goExact() {
    if (const QString why = whyNotExact(); !why.isEmpty()) {
        m_notices.refuse(why);
        return;
    }
    m_operation.survey([this] {
        std::vector<Target> to = m_planner.present();
        for (const auto& [rank, event] : exactPlaces(m_views, m_pasts)) {
            to[rank] = {{event, false}, {}, StopWhy::Stopline, 0, true};
        }
        travelTo(Verb::Go, to);
    });
}

QString TravelCommands::whyNotAlone() const {
    const std::optional<Point> point = m_selection.point();
    if (m_rules.blocked(Verb::Go)) {
        return m_rules.whyNot(Verb::Go);
    }
    if (!point) {
        return QObject::tr("no point is set: pick one in the diagram");
    }
    if (m_planner.hasWholeRun()) {
        return {};
    }
    if (const QString why = m_pasts.whyUnusable(); !why.isEmpty()) {
        return QObject::tr("a rank moves alone only from a checkpoint, but %1").arg(why);
    }
    const RankArrival* present = m_pasts.present(point->call.rank);
    const Place reached = present != nullptr ? present->target.place : m_views.view(point->call.rank).place;
    return m_planner.placeOf(*point) <= reached ? QString()
                                                : QObject::tr("the live job has not reached that point yet");
}

void TravelCommands::goAlone() {
    if (const QString why = whyNotAlone(); !why.isEmpty()) {
        m_notices.refuse(why);
        return;
    }
    m_operation.survey([this, point = *m_selection.point()] {
        std::vector<Target> to = m_planner.present();
        to[std::size_t(point.call.rank.value())] = {m_planner.placeOf(point), {}, StopWhy::Stopline, 0, true};
        if (m_focus.get().contains(point.call.rank)) {
            m_focus.setShown(point.call.rank);
        }
        travelTo(Verb::Go, to);
    });
}

std::optional<Cut> TravelCommands::rollbackTarget() const {
    if (!m_planner.decidesOneCall(Verb::Rollback, m_focus.subject())) {
        return std::nullopt;
    }
    return m_planner.oneCall(Verb::Rollback, m_focus.subject());
}

bool TravelCommands::refusesPlaces(const std::vector<Target>& to) {
    const QString why = m_planner.whyNot(to);
    if (!why.isEmpty()) {
        m_notices.refuse(why);
    }
    return !why.isEmpty();
}

void TravelCommands::travelTo(Verb verb, std::vector<Target> to) {
    m_tracker.begin(verb);
    travelOn(verb, std::move(to));
}

void TravelCommands::restore(const std::vector<Target>& ends) {
    if (!m_planner.hasWholeRun()) { // a history opens at its present, so there is nothing to undo
        m_tracker.begin(Verb::Go);
    }
    for (std::size_t i = 0; i < ends.size(); ++i) {
        if (ends[i].place.event.value() != 0) {
            m_planner.unpark(RankId(int(i)));
        }
    }
    m_operation.startAtOnce(Verb::Go, ends, [this](bool) { m_history.setLastResult(m_views.places()); });
}

void TravelCommands::travelOn(Verb verb, std::vector<Target> to) {
    // A rank stays in its debug build, unless the target is a particular stop or lies beyond the data log.
    for (std::size_t i = 0; i < to.size() && verb != Verb::Present; ++i) {
        const RankId rank{int(i)};
        if (const RankProcess* past = m_pasts.process(rank);
            past != nullptr && to[i].stop == 0 && to[i].place.event.value() > 0 &&
            to[i].mark.kind <= Mark::Kind::Inside && to[i].place < m_pasts.present(rank)->target.place) {
            to[i].mark.build = past->view().build;
        }
    }
    m_operation.start(verb, std::move(to), [this](bool) { m_history.setLastResult(m_views.places()); });
}

void TravelCommands::oneCall(Verb verb) {
    if (m_rules.blocked(verb)) { // whether there is such a call is known when it is known where the ranks are
        m_notices.refuse(m_rules.whyNot(verb));
        return;
    }
    const auto isDecided = [this, verb] { return m_planner.decidesOneCall(verb, m_focus.subject()); };
    m_operation.surveyAndLoad(verb, isDecided, [this, verb] {
        const std::optional<Cut> goal = m_planner.oneCall(verb, m_focus.subject());
        if (!goal) {
            m_notices.refuse(m_rules.whyNot(verb));
            return;
        }
        std::vector<Target> to = targetsOf(*goal);
        const std::vector<Target> now = m_planner.present();
        for (std::size_t i = 0; i < to.size(); ++i) {
            if (to[i].place == now[i].place) {
                to[i] = now[i]; // stays exactly where it is
            } else {
                to[i].why = verb == Verb::Rollback ? StopWhy::RolledBack : StopWhy::Forwarded;
            }
        }
        if (!refusesPlaces(to)) {
            travelTo(verb, to);
        }
    });
}

} // namespace stopline::replay
