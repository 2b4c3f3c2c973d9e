#include "replay/debugger/session/stops/rank_views.h"

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/recording_opener.h"
#include "replay/debugger/session/record/source_locator.h"
#include "replay/debugger/session/stops/rank_targets.h"
#include "replay/debugger/session/stops/stop_locator.h"
#include "replay/model/describe/call_words.h"

namespace stopline::replay {

namespace {

/// The view that the rank's process has, or has left behind.
const RankView& plainViewOf(const RankTable& ranks, RankId rank) {
    static const RankView notStarted;
    if (const RankProcess* process = ranks.current(rank); process != nullptr) {
        return process->view();
    }
    const auto index = std::size_t(rank.value());
    return index < ranks.lastViews().size() ? ranks.lastViews()[index] : notStarted;
}

/// Moves a RankView or a RankBrief to the place that the agent has last reported. Returns false if the rank
/// does not run, or its trace has been read since.
bool takeNewerReport(const RankProcess* process, auto& state) {
    if (process == nullptr || (state.phase != RankPhase::Starting && state.phase != RankPhase::Running)) {
        return false;
    }
    const agent::RankStatus& now = process->link()->status();
    if (now.event < state.place.event) {
        return false;
    }
    state.insideMpi = now.insideCall && !now.inHold;
    state.place = {now.event, !now.inHold && (now.insideCall || now.pollOpen)};
    return true;
}

} // namespace

RankViews::RankViews(Core& core, RecordSystem& record, const RankTargets& targets, const StopLocator& locator)
    : m_ranks(core.ranks), m_rewind(core.rewind), m_recording(record.recording), m_opener(record.opener),
      m_sources(record.sources), m_targets(targets), m_locator(locator) {}

RankBrief RankViews::brief(RankId rank) const {
    RankBrief state = RankBrief::of(plainViewOf(m_ranks, rank));
    if (state.phase == RankPhase::Stopped && m_locator.pending(rank)) {
        state.phase = RankPhase::Running;
    }
    state.why = shownWhy(rank, state);
    return state;
}

RankView RankViews::view(RankId rank) const {
    const RankBrief state = brief(rank);
    RankView view = plainViewOf(m_ranks, rank);
    view.rank = rank;
    view.untraced = view.untraced || m_ranks.isExternal();
    view.phase = state.phase;
    if (view.phase == RankPhase::Exited) {
        view.location = {}; // of its last stop
    }
    const Timeline& timeline = m_recording.timeline();
    if (rank.value() < timeline.rankCount() && view.place.event.value() > 0 &&
        view.place.event <= timeline.lastEvent(rank)) {
        const trace::EventDetails& details =
            timeline.details(rank, timeline.eventDetails(rank, view.place.event));
        const bool begin = details.kind == trace::EventKind::Begin;
        if (begin) {
            view.callName = functionText(details.function);
        }
        const bool shows = view.phase == RankPhase::Stopped || view.phase == RankPhase::Holding ||
                           (view.phase == RankPhase::Running && view.insideMpi) ||
                           m_opener.opened() != nullptr;
        if (begin && view.phase == RankPhase::Running && view.insideMpi) {
            view.location = {}; // of its last stop, which it has left
        }
        if (!view.location.known() && shows && (begin || view.why == StopWhy::Stopline)) {
            const QString unwound = view.location.function;
            view.location = m_sources.siteOf(rank, details.site);
            if (view.location.function.isEmpty()) { // the caller has no symbol, but one of its callers may
                view.location.function = unwound;
            }
        }
    }
    view.why = state.why;
    return view;
}

RankView RankViews::latest(RankId rank) const {
    RankView view = this->view(rank);
    const RankProcess* process = m_ranks.current(rank);
    if (!takeNewerReport(process, view)) {
        return view;
    }
    const agent::RankStatus& now = process->link()->status();
    view.location = {};
    view.callName.clear();
    const Timeline& timeline = m_recording.timeline();
    if (now.event.value() == 1 && view.insideMpi) {
        view.callName =
            functionText(trace::FunctionId::Init); // which may well be read for the first time much later
    } else if (view.place.inside && rank.value() < timeline.rankCount() &&
               now.event <= timeline.lastEvent(rank) && timeline.isBegin(rank, now.event)) {
        const trace::EventDetails& details = timeline.details(rank, timeline.eventDetails(rank, now.event));
        view.callName = functionText(details.function);
        view.location = m_sources.siteOf(rank, details.site);
    }
    return view;
}

RankBrief RankViews::latestBrief(RankId rank) const {
    RankBrief state = brief(rank);
    takeNewerReport(m_ranks.current(rank), state);
    return state;
}

Cut RankViews::places() const {
    Cut cut(std::size_t(m_ranks.count()));
    for (int i = 0; i < m_ranks.count(); ++i) {
        cut[std::size_t(i)] = plainViewOf(m_ranks, RankId(i)).place;
    }
    return cut;
}

bool RankViews::allStopped() const {
    for (RankProcess* rank : m_ranks.processes()) {
        if (!m_locator.settled(rank)) {
            return false;
        }
    }
    return m_ranks.alive();
}

StopWhy RankViews::shownWhy(RankId rank, const RankBrief& state) const {
    const auto index = std::size_t(rank.value());
    const bool held =
        state.phase == RankPhase::Stopped && state.why == StopWhy::Stopline && !m_rewind.moving();
    return held && index < m_targets.all().size() && m_targets.all()[index].place == state.place
               ? m_targets.all()[index].why
               : state.why;
}

} // namespace stopline::replay
