#include "replay/debugger/session/steps/time_steps.h"

#include "replay/debugger/session/api/history_api.h"
#include "replay/debugger/session/api/saved_rank_api.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/wire.h"

#include <algorithm>
#include <utility>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

Task<seek::ScanBorder> scanBorderOf(RankPast past, SourceLocation head, LoopBorder border) {
    if (!border.spot) {
        co_return past.entryOf(border.gap);
    }
    seek::ScanBorder found{
        .after = border.spot->event, .before = border.spot->event + 1, .moment = border.spot->moment};
    if (const int build = past.session().ranks().rank(past.rank()).build; build != 0) {
        found.moment = co_await past.momentInBuild(head, border, build);
    }
    co_return found;
}

} // namespace

QString stepSpanText(StepSpan steps) {
    if (steps.last < steps.first) {
        return {};
    }
    return steps.first == steps.last ? QString::number(steps.first)
                                     : u"%1–%2"_s.arg(steps.first).arg(steps.last);
}

Error noSuchStep(const StepLoop& loop) {
    return failure(u"there is no such step; rank %1 has the steps %2 to %3"_s.arg(
        rankText(loop.rank), QString::number(loop.first()), QString::number(loop.last())));
}

TimeSteps::TimeSteps(StepSearch::Access session) : m_session(session) {
    connect(session.events(), &SessionEvents::timelineReplaced, this, [this] {
        m_ranks.clear();
        emit changed();
    });
    if (const SavedRankApi* saved = session.savedRanks()) {
        connect(saved, &SavedRankApi::spanReplaced, this, [this](RankId rank) {
            m_ranks.erase(rank);
            emit changed();
        });
    }
    connect(session.events(), &SessionEvents::rankChanged, this, [this](RankId rank) {
        const bool moves = find(rank) != nullptr && m_session.ranks().rank(rank).phase != RankPhase::Stopped;
        if (moves) {
            m_ranks.at(rank).search.forgetPlace();
        }
    });
}

const TimeSteps::OfRank* TimeSteps::find(RankId rank) const {
    const auto found = m_ranks.find(rank);
    return found != m_ranks.end() && m_timeline == &m_session.recording().timeline() ? &found->second
                                                                                     : nullptr;
}

void TimeSteps::update(RankId rank, StepNeeds needs) {
    const Timeline& timeline = m_session.recording().timeline();
    if (std::exchange(m_timeline, &timeline) != &timeline) {
        m_ranks.clear();
    }
    // A loop without a counter is numbered from the start of the run.
    if (rank.value() >= timeline.rankCount() || timeline.isPartial()) {
        return;
    }
    OfRank& state = m_ranks.try_emplace(rank, m_session, rank).first->second;
    if (state.busy) {
        needs.merge(std::exchange(state.next, std::nullopt).value_or(StepNeeds()));
        state.next = std::move(needs);
    } else {
        start(state, rank, std::move(needs));
    }
}

const HistoryApi* TimeSteps::history() const {
    return m_session.savedRanks() != nullptr ? m_session.savedRanks()->history() : nullptr;
}

void TimeSteps::setLoopOfHistory(RankId rank, const LoopChoice& ofSets) {
    const std::string& folder = history()->stored().folder.path;
    if (std::exchange(m_historyFolder, folder) != folder) {
        m_loopsOfHistory.clear();
    }
    m_loopsOfHistory[rank] = ofSets;
}

/// A rank whose sets have not been read prefers the loop of another one.
LoopChoice TimeSteps::choiceFor(RankId rank) const {
    if (m_loopsOfHistory.empty() || history() == nullptr ||
        history()->stored().folder.path != m_historyFolder) {
        return m_choice;
    }
    const auto own = m_loopsOfHistory.find(rank);
    const LoopChoice& ofSets = own != m_loopsOfHistory.end() ? own->second : m_loopsOfHistory.begin()->second;
    LoopChoice choice = m_choice;
    if (choice == LoopChoice()) {
        choice = {.place = ofSets.place, .isOnly = ofSets.isOnly && own != m_loopsOfHistory.end()};
    }
    choice.noCounters = ofSets.noCounters;
    return choice;
}

void TimeSteps::start(OfRank& state, RankId rank, StepNeeds needs) {
    if (m_session.ranks().rank(rank).phase == RankPhase::Running) {
        state.problem = u"rank %1 is running; pause it"_s.arg(rankText(rank));
        return;
    }
    state.busy = true;
    state.tasks.start(state.search.run(choiceFor(rank), std::move(needs)),
                      [this, &state, rank](const Status& done) {
                          state.problem = done ? QString() : done.error().text;
                          state.busy = false;
                          if (!done && done.error().code == ErrorCode::Cancelled) {
                              state.askedMoments.clear();
                          }
                          if (std::optional<StepNeeds> next = std::exchange(state.next, std::nullopt)) {
                              start(state, rank, std::move(*next));
                          }
                          emit changed();
                      });
}

Task<> TimeSteps::prepare(RankId rank, StepNeeds needs) {
    update(rank, std::move(needs));
    while (busy(rank)) {
        const QObject listener;
        Future<> change;
        connect(
            this, &TimeSteps::changed, &listener, [done = change.handler()] { done(Unit{}); },
            Qt::QueuedConnection);
        co_await change;
    }
    if (const QString why = problem(rank); !why.isEmpty()) {
        co_return failure(why);
    }
    co_return Unit{};
}

bool TimeSteps::busy(RankId rank) const {
    return find(rank) != nullptr && find(rank)->busy;
}

void TimeSteps::cancel(RankId rank) {
    if (busy(rank)) {
        OfRank& state = m_ranks.at(rank);
        state.tasks.cancel();
        state.busy = false;
        state.next.reset();
        state.problem = u"the search for the time steps was cancelled"_s;
        emit changed();
    }
}

QString TimeSteps::problem(RankId rank) const {
    return find(rank) != nullptr ? find(rank)->problem : QString();
}

std::vector<const StepLoop*> TimeSteps::loops(RankId rank) const {
    return find(rank) != nullptr ? find(rank)->search.loops() : std::vector<const StepLoop*>();
}

const StepLoop* TimeSteps::chosen(RankId rank) const {
    const LoopScanner* scanner = find(rank) != nullptr ? find(rank)->search.chosen() : nullptr;
    return scanner != nullptr ? &scanner->loop() : nullptr;
}

bool TimeSteps::needsPatience(RankId rank) const {
    return find(rank) != nullptr && find(rank)->search.needsPatience();
}

void TimeSteps::choose(LoopChoice choice) {
    m_choice = std::move(choice);
    for (auto& [rank, state] : m_ranks) {
        state.askedMoments.clear();
    }
}

StepSpan TimeSteps::stepsAt(RankId rank, const StepMoment& moment) const {
    const StepLoop* loop = chosen(rank);
    if (loop == nullptr) {
        return {};
    }
    std::optional<LoopPosition> earliest = find(rank)->search.chosen()->positionOf(moment);
    std::optional<LoopPosition> latest = earliest;
    if (!earliest) {
        earliest = LoopPosition{.gap = RankPast(m_session, rank).gapAfter(moment.event.value())};
        latest = LoopPosition::inCall(earliest->gap);
    }
    const std::optional<StepNumber> first = loop->stepAt(*earliest);
    const std::optional<StepNumber> last = loop->stepAt(latest.value());
    return first && last ? StepSpan{.first = *first, .last = *last} : StepSpan();
}

StepSpan TimeSteps::stepsOf(const RankView& view) const {
    const bool stands = find(view.rank) != nullptr && view.phase != RankPhase::Running;
    return stands ? stepsAt(view.rank, find(view.rank)->search.momentOf(view)) : StepSpan();
}

std::optional<StepNumber> TimeSteps::stepAt(RankId rank, const StepMoment& moment) const {
    const StepSpan steps = stepsAt(rank, moment);
    return steps.first == steps.last ? std::optional(steps.first) : std::nullopt;
}

std::optional<StepNumber> TimeSteps::stepOf(const RankView& view) const {
    const StepSpan steps = stepsOf(view);
    return steps.first == steps.last ? std::optional(steps.first) : std::nullopt;
}

std::optional<StepNumber> TimeSteps::stepAtPresent(RankId rank) const {
    const StepLoop* loop = chosen(rank);
    if (loop == nullptr) {
        return std::nullopt;
    }
    const EventIndex last = m_timeline->lastEvent(rank);
    const Gap gap = RankPast(m_session, rank).gapAfter(last.value());
    return loop->stepAt(LoopPosition::inCall(m_timeline->isBegin(rank, last) ? gap - 1 : gap));
}

QString TimeSteps::numberText(RankId rank, const StepMoment& moment) {
    const StepSpan steps = stepsAt(rank, moment);
    if (steps.first != steps.last && chosen(rank) != nullptr) {
        const std::string mark = moment.mark ? wire::encode(*moment.mark) : std::string();
        if (m_ranks.at(rank).askedMoments.emplace(moment.event, mark).second) {
            // A view calls this while it paints, and an update can announce a change at once.
            QMetaObject::invokeMethod(
                this, [this, rank, moment] { update(rank, {.moments = {moment}}); }, Qt::QueuedConnection);
        }
    }
    return stepSpanText(steps);
}

QString TimeSteps::text(RankId rank, std::optional<StepNumber> step) const {
    const StepLoop* loop = chosen(rank);
    if (loop == nullptr || !step) {
        return {};
    }
    const std::optional<ReadySpan> span = history() != nullptr ? history()->spanOf(rank) : std::nullopt;
    const bool knowsLast = !span || span->reachesEnd || loop->exit;
    return knowsLast ? u"time step %1 of %2"_s.arg(*step).arg(loop->last()) : u"time step %1"_s.arg(*step);
}

Task<seek::ScanRange> TimeSteps::limit(RankId rank, seek::ScanRange range, StepSpan steps) const {
    const StepLoop* loop = chosen(rank);
    if (loop == nullptr) {
        co_return failure(
            u"rank %1 has reached no time loop; `time-steps` lists its loops"_s.arg(rankText(rank)));
    }
    // A range may reach beyond both ends of the loop, but not into steps that the past lacks.
    const StepPass* first = loop->find(loop->startsLate ? steps.first : std::max(steps.first, loop->first()));
    const StepPass* last = loop->find(std::min(steps.last, loop->last()));
    if (first == nullptr || last == nullptr || steps.last < steps.first) {
        co_return noSuchStep(*loop);
    }
    const LoopBorder* end = loop->endOf(*last);
    const std::optional<LoopBorder> to = end != nullptr ? std::optional(*end) : std::nullopt;
    const LoopBorder from = first->head;
    const SourceLocation head = loop->place;
    const RankPast past(m_session, rank);
    if (from.spot) {
        range.from = co_await scanBorderOf(past, head, from);
    }
    if (to) {
        range.to = co_await scanBorderOf(past, head, *to);
    }
    co_return range;
}

} // namespace stopline::replay
