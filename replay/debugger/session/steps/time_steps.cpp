#include "replay/debugger/session/steps/time_steps.h"

#include <algorithm>
#include <compare>
#include <utility>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

using Stack = QVector<SourceLocation>;

Stack stackOf(const QVector<mi::Frame>& frames) {
    Stack stack;
    for (const mi::Frame& frame : frames) {
        stack.append({frame.file, frame.line, {}, {}});
    }
    return stack;
}

/// The order of a stack and of a call in the loop's body. They are equivalent if the innermost line leads to
/// the call.
std::partial_ordering orderInBody(const StepLoop& loop, const Stack& stack,
                                  std::span<const seek::SourceFrame> call) {
    auto frame = std::find_if(stack.rbegin(), stack.rend(), [&loop](const SourceLocation& one) {
        return one.line > loop.place.line && loop.holds(one.file, one.line);
    });
    for (const seek::SourceFrame& own : call) {
        if (frame == stack.rend() ||
            frame->file.section(u'/', -1) != QString::fromStdString(own.file).section(u'/', -1)) {
            break;
        }
        if (frame->line != own.line) {
            return frame->line <=> own.line;
        }
        if (++frame == stack.rend()) {
            return std::partial_ordering::equivalent;
        }
    }
    return std::partial_ordering::unordered;
}

/// A rank whose innermost line leads to the first call of an iteration must be at the start of the line.
bool precedesFirstCall(const StepLoop& loop, const QVector<mi::Frame>& frames) {
    return std::is_lteq(orderInBody(loop, stackOf(frames), loop.opening));
}

/// Before the first step, all of the loop's body lies ahead.
std::partial_ordering orderToLastCall(const StepLoop& loop, std::uint32_t step, const Stack& stack) {
    if (step == 0) {
        return std::partial_ordering::less;
    }
    if (step > loop.closings.size() || !loop.closings[step - 1]) {
        return std::partial_ordering::unordered;
    }
    const seek::SourceStack& call = *loop.closings[step - 1];
    const auto inLoop = std::ranges::find_if(call, [&loop](const seek::SourceFrame& one) {
        return loop.holds(QString::fromStdString(one.file), one.line);
    });
    return orderInBody(loop, stack, {inLoop, call.end()});
}

} // namespace

TimeSteps::TimeSteps(StepSearch::Access session) : m_session(session) {
    connect(session.events(), &SessionEvents::timelineReplaced, this, [this] {
        m_ranks.clear();
        emit changed();
    });
    // A search cancels the replays for stacks, so those that are missing get another try.
    connect(session.events(), &SessionEvents::operationFinished, this, [this] {
        for (auto& [rank, state] : m_ranks) {
            state.triedStacks = false;
        }
    });
}

const TimeSteps::OfRank* TimeSteps::find(RankId rank) const {
    const auto found = m_ranks.find(rank);
    return found != m_ranks.end() && m_timeline == &m_session.recording().timeline() ? &found->second
                                                                                     : nullptr;
}

void TimeSteps::update(RankId rank, Effort effort) {
    const Timeline& timeline = m_session.recording().timeline();
    if (std::exchange(m_timeline, &timeline) != &timeline) {
        m_ranks.clear();
    }
    if (rank.value() >= timeline.rankCount()) {
        return;
    }
    OfRank& state = m_ranks.try_emplace(rank, m_session, rank).first->second;
    const bool readsStacks =
        state.search.canReadStacks() && (effort == Effort::Any || state.search.isCheap());
    const bool isCurrent = state.calls == timeline.callCount(rank) && (state.triedStacks || !readsStacks);
    // A rank that runs on keeps its loops, or the steps would change their meaning until it stops.
    const bool runsOn =
        m_session.ranks().rank(rank).phase == RankPhase::Running && (state.search.hasStacks() || state.busy);
    if ((isCurrent && effort == Effort::Little) || runsOn) {
        return;
    }
    if (state.busy && state.triedStacks) { // its replay would go on anyway, so they must not pile up
        state.next = std::max(effort, state.next.value_or(effort));
        return;
    }
    state.tasks.cancel();
    state.calls = timeline.callCount(rank);
    state.triedStacks = readsStacks;
    state.busy = true;
    state.tasks.start(state.search.run(readsStacks),
                      [this, &state, rank](const Result<std::vector<StepLoop>>& loops) {
                          state.loops = loops ? loops.value() : state.loops;
                          state.busy = false;
                          if (const std::optional<Effort> next = std::exchange(state.next, std::nullopt)) {
                              update(rank, *next);
                          }
                          emit changed();
                      });
    if (state.search.awaitsStacks()) {
        emit changed();
    }
}

bool TimeSteps::busy(RankId rank) const {
    return find(rank) != nullptr && find(rank)->busy;
}

void TimeSteps::cancel(RankId rank) {
    if (busy(rank)) {
        OfRank& state = m_ranks.at(rank);
        state.tasks.cancel();
        state.busy = false;
        state.calls = 0;
        emit changed();
    }
}

std::span<const StepLoop> TimeSteps::loops(RankId rank) const {
    return find(rank) != nullptr ? std::span(find(rank)->loops) : std::span<const StepLoop>();
}

const StepLoop* TimeSteps::chosen(RankId rank) const {
    const auto likeness = [this](const StepLoop& loop) {
        if (!m_choice) {
            return 0;
        }
        const bool samePlace = lineText(loop.place) == lineText(m_choice->place) &&
                               loop.place.function == m_choice->place.function;
        return (samePlace ? 2 : 0) + (loop.steps->count() == m_choice->count ? 1 : 0);
    };
    const std::span<const StepLoop> all = loops(rank);
    const auto best = std::ranges::max_element(all, {}, likeness);
    if (best == all.end()) {
        return nullptr;
    }
    const bool isProvisional = best->isGuess() && find(rank)->search.awaitsStacks();
    return (best->isSetup || isProvisional) && likeness(*best) == 0 ? nullptr : &*best;
}

bool TimeSteps::isGuess(RankId rank) const {
    const StepLoop* loop = chosen(rank);
    return loop != nullptr && loop->isGuess();
}

void TimeSteps::choose(const StepLoop* loop) {
    m_choice = loop != nullptr ? std::optional(Choice{loop->place, loop->steps->count()}) : std::nullopt;
    emit changed();
}

std::uint32_t TimeSteps::stepAt(RankId rank, EventIndex event) const {
    const StepLoop* loop = chosen(rank);
    const std::uint32_t begun =
        loop != nullptr ? callsBefore(*m_timeline, rank, EventIndex(event.value() + 1)) : 0;
    if (begun == 0) {
        return 0;
    }
    const Iterations& steps = *loop->steps;
    return begun > steps.calls(steps.count()).end ? steps.count() + 1 : steps.numberAt(begun - 1);
}

std::uint32_t TimeSteps::stepAt(RankId rank, EventIndex event, const QVector<SourceLocation>& stack) const {
    const std::uint32_t step = stepAt(rank, event);
    const StepLoop* loop = chosen(rank);
    if (loop == nullptr) {
        return step;
    }
    const auto isInLoop = [loop](const SourceLocation& frame) { return loop->holds(frame.file, frame.line); };
    // A last call that no replay reaches, such as MPI_Abort, is not among the calls of the loop.
    if (step > loop->steps->count() && m_timeline->isBegin(rank, event) &&
        std::ranges::any_of(stack, isInLoop)) {
        return stepAt(rank, EventIndex(event.value() - 1), stack);
    }
    if (!isBetweenSteps(rank, event)) {
        return step;
    }
    const std::partial_ordering toFirst = orderInBody(*loop, stack, loop->opening);
    const std::partial_ordering toLast = orderToLastCall(*loop, step, stack);
    if (std::is_gt(toLast)) {
        return step;
    }
    if (std::is_lt(toFirst) || (std::is_eq(toFirst) && std::is_lt(toLast))) {
        return step + 1;
    }
    const std::uint32_t begun = callsBefore(*m_timeline, rank, EventIndex(event.value() + 1));
    const bool isAtTop = std::ranges::any_of(stack, [loop](const SourceLocation& frame) {
        return loop->holds(frame.file, frame.line) && frame.line <= loop->callLines.first &&
               frame.line < loop->callLines.last;
    });
    // The last step may be unfinished, and a rank at its first call is still in it.
    const bool isUnfinished = begun == m_timeline->callCount(rank) &&
                              std::ranges::count(stack, loop->callLines.first, &SourceLocation::line) != 0;
    return isAtTop && !isUnfinished ? step + 1 : step;
}

std::uint32_t TimeSteps::stepOf(const RankView& view, const QVector<mi::Frame>& frames) const {
    const Stack stack = frames.isEmpty() ? Stack{view.location} : stackOf(frames);
    if (isBetweenSteps(view.rank, view.place.event) && precedesFirstCall(*chosen(view.rank), frames)) {
        return stepAt(view.rank, view.place.event) + 1;
    }
    return stepAt(view.rank, view.place.event, stack);
}

bool TimeSteps::isBetweenSteps(RankId rank, EventIndex event) const {
    const std::uint32_t step = stepAt(rank, event);
    const StepLoop* loop = chosen(rank);
    if (loop == nullptr || step > loop->steps->count() || event.value() == 0 ||
        event > m_timeline->lastEvent(rank)) {
        return false;
    }
    const std::uint32_t begun = callsBefore(*m_timeline, rank, EventIndex(event.value() + 1));
    return begun == (step == 0 ? loop->steps->calls(1).first : loop->steps->calls(step).end) &&
           !m_timeline->isBegin(rank, event);
}

std::uint32_t TimeSteps::countOf(const RankView& view, const QVector<mi::Frame>& frames) const {
    const StepLoop* loop = chosen(view.rank);
    if (loop == nullptr) {
        return 0;
    }
    const bool begins = isBetweenSteps(view.rank, view.place.event) && precedesFirstCall(*loop, frames);
    if (begins && stepOf(view, frames) > loop->steps->count()) {
        find(view.rank)->begun = {lineText(loop->place), stepOf(view, frames)};
    }
    return countOf(view.rank);
}

std::uint32_t TimeSteps::countOf(RankId rank) const {
    const StepLoop* loop = chosen(rank);
    if (loop == nullptr) {
        return 0;
    }
    const auto& [head, begun] = find(rank)->begun;
    return head == lineText(loop->place) ? std::max(begun, loop->steps->count()) : loop->steps->count();
}

QString TimeSteps::textOf(const RankView& view, const QVector<mi::Frame>& frames) const {
    const std::uint32_t step = stepOf(view, frames);
    const std::uint32_t count = countOf(view, frames);
    return step == 0 || step > count ? QString() : u"time step %1 of %2"_s.arg(step).arg(count);
}

QString TimeSteps::numberText(RankId rank, EventIndex event, const SourceLocation& place) const {
    const std::uint32_t step = stepAt(rank, event, {place});
    if (text(rank, step).isEmpty()) {
        return {};
    }
    const StepLoop& loop = *chosen(rank);
    const bool isAtEnd =
        loop.holds(place.file, place.line) && place.line > loop.callLines.last && !loop.isGuess();
    const bool isOpen =
        isBetweenSteps(rank, event) && step == stepAt(rank, event) && !isAtEnd &&
        lineText(place) !=
            lineText(m_session.recording().sourceOf({rank, CallIndex{loop.steps->calls(step).end - 1}}));
    return isOpen ? u"%1–%2"_s.arg(step).arg(step + 1) : QString::number(step);
}

QString TimeSteps::text(RankId rank, std::uint32_t step) const {
    const StepLoop* loop = chosen(rank);
    return loop == nullptr || step == 0 || step > loop->steps->count()
               ? QString()
               : u"time step %1 of %2"_s.arg(step).arg(countOf(rank));
}

} // namespace stopline::replay
