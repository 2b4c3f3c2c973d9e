#include "replay/debugger/session/stops/cut_planner.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/job/stored/saved_ranks.h"
#include "replay/debugger/rewind/cuts.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/execution_store.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/stops/early_exits.h"
#include "replay/debugger/session/stops/rank_targets.h"
#include "replay/debugger/session/stops/rank_views.h"
#include "replay/model/describe/signals.h"
#include "replay/model/describe/words.h"

#include <utility>

namespace stopline::replay {

namespace {

/// Its end was not its own doing, as far as that can be seen of it.
bool wasKilled(const RankBrief& view) {
    return view.phase == RankPhase::Exited && view.exitSignal != 0 && !isOwnFault(view.exitSignal);
}

/// The rank had no process when CutPlanner::present() gave these targets. It then stays where it is.
bool wasRestoredLater(const LoneRank& saved, const std::vector<Target>& to) {
    const Target& target = to.at(std::size_t(saved.rank.value()));
    return saved.first.value() > 0 && target.place.event.value() == 0 && target.why == StopWhy::Paused &&
           !isNotStarted(to);
}

QString unsavedEventText(const CurrentRecording& recording, const LoneRank& saved, EventIndex event) {
    QString text = QObject::tr("rank %1 would go to event %2, but only its events %3 to %4 were saved")
                       .arg(rankText(saved.rank))
                       .arg(event.value())
                       .arg(saved.first.value())
                       .arg(saved.last.value());
    if (const QString seconds = savedSecondsText(recording.timeline(), saved); !seconds.isEmpty()) {
        text += QObject::tr(" (%1)").arg(seconds);
    }
    const RestoredRanks* restored = RestoredRanks::of(recording.execution().spec);
    const QString advice =
        restored != nullptr ? restored->saves().adviceForEvent(saved.rank, event) : QString();
    return advice.isEmpty() ? text : text + QStringLiteral("; ") + advice;
}

} // namespace

CutPlanner::CutPlanner(Core& core, RecordSystem& record, const RankTargets& targets, const RankViews& views,
                       const EarlyExits& exits)
    : m_ranks(core.ranks), m_recording(record.recording), m_targets(targets), m_views(views), m_exits(exits),
      m_executions(record.executions) {}

void CutPlanner::setOpeningPlaces(std::vector<Target> places) {
    m_opening = std::move(places);
    m_parked.clear();
    for (std::size_t i = 0; i < m_opening.size(); ++i) {
        park(RankId(int(i)), m_opening[i]);
    }
}

std::vector<Target> CutPlanner::present() const {
    std::vector<Target> now = standing();
    for (const auto& [rank, place] : m_parked) {
        now.at(std::size_t(rank.value())) = place;
    }
    return now;
}

std::vector<Target> CutPlanner::standing() const {
    std::vector<Target> now(static_cast<std::size_t>(m_ranks.count()));
    const bool killed = killedFromOutside();
    for (int i = 0; i < m_ranks.count(); ++i) {
        const RankBrief view = m_views.brief(RankId(i));
        Target& target = now[std::size_t(i)];
        target.place = view.place;
        target.why = StopWhy::Paused; // one that runs is brought back to be looked at
        const bool remembered = std::size_t(i) < m_targets.all().size() &&
                                (view.phase == RankPhase::Stopped || view.phase == RankPhase::Exited) &&
                                m_targets.all()[std::size_t(i)].place.event == view.place.event;
        if (remembered) {
            target = m_targets.all()[std::size_t(i)];
        }
        if (killed &&
            wasKilled(view)) { // nobody kills it there again: it is brought back to where it was then
            target = {view.place, {}, StopWhy::Paused};
        }
        if (m_ranks.alive() && m_ranks.current(RankId(i)) !=
                                   nullptr) { // one that is yet to be spawned has no start to come back to
            keepStarted(target);
        }
    }
    const bool alone = m_ranks.inPast() && !m_recording.timeline().isClosed(placesOf(now));
    for (Target& target : now) {
        target.alone = alone;
    }
    return now;
}

std::vector<Target> CutPlanner::closed(std::vector<Target> to) const {
    if (m_ranks.alone()) { // no rank waits for another
        std::vector<Target> lone(to.size());
        for (const LoneRank& one : m_ranks.loneRanks()) {
            const auto index = std::size_t(one.rank.value());
            const bool isNew = m_ranks.live(one.rank) != nullptr && wasRestoredLater(one, to);
            (lone.at(index) = isNew ? present().at(index) : to.at(index)).alone = false;
            // A restored rank cannot enter the call in which it waited or failed, because its data log ends
            // there. Only its final state stands inside.
            Target& target = lone[index];
            const RankProcess* live = m_ranks.live(one.rank);
            const bool standsBefore = live != nullptr && live->view().place == Place{one.last, false};
            const bool isFinalState = live != nullptr && target.place == Place{one.last, true} &&
                                      live->view().place == target.place;
            if (!isFinalState && target.place.event == one.last &&
                m_recording.timeline().isBegin(one.rank, one.last) &&
                (target.mark.kind <= Mark::Kind::Inside || (standsBefore && target.place.inside))) {
                target = {{one.last, false}, {}, StopWhy::Stopline};
            }
        }
        return lone;
    }
    if (std::ranges::any_of(to, &Target::alone)) {
        return to;
    }
    return closeTargets(m_recording.timeline(), std::move(to), [this](RankId rank, EventIndex event) {
        return !m_executions.heldText(rank, event).isEmpty();
    });
}

bool CutPlanner::decides(const std::vector<Target>& to) const {
    const Timeline& timeline = m_recording.timeline();
    return !timeline.isPartial() ||
           (timeline.decidesCut(placesOf(to)) && timeline.decidesCut(placesOf(closed(to))));
}

bool CutPlanner::decidesOneCall(Verb verb, RankId rank) const {
    const Timeline& timeline = m_recording.timeline();
    if (!timeline.isPartial()) {
        return true;
    }
    const std::optional<Cut> goal = oneCall(verb, rank);
    if (!goal) {
        return verb == Verb::Forward || timeline.firstEvent(rank).value() == 1;
    }
    if (!timeline.decidesCut(*goal)) {
        return false;
    }
    if (verb == Verb::Rollback) {
        return true;
    }
    // The other ranks go to the past frontier of the call's end.
    const std::optional<CallRef> call = timeline.callAt(rank, goal->at(std::size_t(rank.value())).event);
    const Point end{.call = call.value(), .after = true};
    return timeline.decidesCut(m_views.places()) &&
           timeline.decidesFrontiers(end, timeline.pastFrontier(end), timeline.futureFrontier(end));
}

QString CutPlanner::whyNot(const std::vector<Target>& to) const {
    if (hasWholeRun() || !decides(to)) {
        return {};
    }
    for (const LoneRank& one : m_ranks.loneRanks()) {
        if (const EventIndex event = to.at(std::size_t(one.rank.value())).place.event;
            (event < one.first || event > one.last) && !wasRestoredLater(one, to)) {
            return unsavedEventText(m_recording, one, event);
        }
    }
    return m_ranks.alone() ? QString() : whyUnreachable(m_recording.timeline(), placesOf(closed(to)));
}

bool CutPlanner::hasOneCall(Verb verb, RankId rank) const {
    const Timeline& timeline = m_recording.timeline();
    if (hasWholeRun() || m_ranks.alone() || rank.value() >= m_ranks.count()) {
        return oneCall(verb, rank).has_value();
    }
    const Place now = m_views.brief(rank).place;
    return verb == Verb::Rollback ? timeline.hasEarlierCall(rank, now) : timeline.hasLaterCall(rank, now);
}

std::optional<Cut> CutPlanner::oneCall(Verb verb, RankId rank) const {
    STOPLINE_ASSERT(verb == Verb::Rollback || verb == Verb::Forward,
                    "a move by one call goes back or forward");
    const Timeline& timeline = m_recording.timeline();
    if (rank.value() >= timeline.rankCount()) {
        return std::nullopt;
    }
    if (hasWholeRun()) {
        const Cut all = placesOf(present());
        const auto line = verb == Verb::Rollback ? timeline.rollback(all, rank) : timeline.forward(all, rank);
        return line ? std::optional<Cut>(line->cut) : std::nullopt;
    }
    const Cut now = m_views.places();
    Cut places = now;
    if (const auto only = m_ranks.alone()) {
        rank = m_ranks.isLone(rank) ? rank : *only;
        for (int i = 0; verb == Verb::Rollback && i < timeline.rankCount(); ++i) {
            if (RankId(i) != rank) { // the data log has all that the absent peers ever sent
                places[std::size_t(i)] = {timeline.lastEvent(RankId(i)), false};
            }
        }
    }
    auto line = verb == Verb::Rollback ? timeline.rollback(places, rank) : timeline.forward(places, rank);
    for (const LoneRank& other : m_ranks.loneRanks()) {
        if (const auto index = std::size_t(other.rank.value()); line && other.rank != rank) {
            line->cut.at(index) = now.at(index);
        }
    }
    return line ? std::optional<Cut>(line->cut) : std::nullopt;
}

Place CutPlanner::placeOf(const Point& point) const {
    return m_recording.timeline().placeOf(point);
}

RewindRequest CutPlanner::request(std::vector<Target> to) const {
    RewindRequest result{m_targets.all(), std::move(to), m_views.allStopped()};
    result.from.resize(result.to.size());
    return result;
}

bool CutPlanner::killedFromOutside() const {
    bool killed = false;
    for (int i = 0; i < m_ranks.count(); ++i) {
        const RankBrief view = m_views.brief(RankId(i));
        if (view.phase == RankPhase::Exited && !wasKilled(view) &&
            (view.exitSignal != 0 || m_views.view(RankId(i)).exitCode > 0)) {
            return false;
        }
        killed = killed || wasKilled(view);
    }
    return killed && !m_exits.any();
}

} // namespace stopline::replay
