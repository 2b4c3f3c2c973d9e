#include "app/verbs/past/history_steps.h"

#include "app/dispatch/saved_rank_wait.h"
#include "app/dispatch/verb_freeze.h"
#include "app/verbs/past/step_waits.h"
#include "replay/debugger/session/over_time/set_values.h"
#include "replay/model/describe/words.h"

#include <QScopeGuard>

#include <algorithm>
#include <map>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Task<> measureSteps(Context& c, RankId rank) {
    const QVector<RankId> ranks(1, rank);
    const StepNeeds needs{.isPatient = true};
    co_return co_await awaitTimeSteps(c, ranks, needs);
}

/// The events at which some steps of a rank begin. It tells where to look for the others.
class KnownSteps {
  public:
    void add(const StepLoop& loop, const Timeline& timeline) {
        for (const StepPass* pass :
             {&loop.passes.front(), loop.find(loop.firstWhole()), &loop.passes.back()}) {
            if (pass != nullptr && (pass->head.spot || !m_events.contains(pass->number))) {
                m_events[pass->number] =
                    double(timeline.firstEvent(loop.rank).value()) + 2.0 * pass->head.gap;
            }
        }
    }

    void add(StepNumber step, std::uint64_t event) { m_events.try_emplace(step, double(event)); }
    [[nodiscard]] bool isEmpty() const { return m_events.empty(); }
    [[nodiscard]] StepSpan reach() const {
        return {.first = m_events.begin()->first, .last = m_events.rbegin()->first};
    }

    /// It takes the steps between the nearest known ones for equally long.
    [[nodiscard]] double eventOf(StepNumber step) const {
        if (m_events.size() < 2) {
            return m_events.begin()->second;
        }
        auto later = std::clamp<std::ptrdiff_t>(std::distance(m_events.begin(), m_events.lower_bound(step)),
                                                1, std::ssize(m_events) - 1);
        const auto& [laterStep, laterEvent] = *std::next(m_events.begin(), later);
        const auto& [earlierStep, earlierEvent] = *std::next(m_events.begin(), later - 1);
        return earlierEvent +
               (laterEvent - earlierEvent) * double(step - earlierStep) / double(laterStep - earlierStep);
    }

  private:
    std::map<StepNumber, double> m_events;
};

/// The sets of a history never change, so each rank's are read once.
struct StepsInSets {
    explicit StepsInSets(Dispatcher& /*dispatcher*/) {}

    std::string folder;
    std::map<RankId, SetReadings> ranks;
};

/// Tells the time steps the loop in which the rank's sets lie, and gives its steps there. The result is empty
/// unless several sets have its counter, and also if the user has chosen a loop.
Task<KnownSteps> stepsOfSets(Context& c, RankId rank) {
    if (c.session.timeSteps().choice() != LoopChoice()) {
        co_return KnownSteps();
    }
    const HistoryFiles files = HistoryFiles::of(*historyOf(c));
    StepsInSets& cache = c.dispatcher.state<StepsInSets>();
    if (std::exchange(cache.folder, files.stored.folder.path) != files.stored.folder.path) {
        cache.ranks.clear();
    }
    if (!cache.ranks.contains(rank)) {
        const QVector<RankId> ranks(1, rank);
        const states::Question onlyCounter{.expression = "0"};
        const Result<SetReadings> read = co_await c.complete(attempt(readSets(files, ranks, onlyCounter)));
        cache.ranks[rank] = read ? read.value() : SetReadings(); // A replay reports a damaged set.
    }
    const SetReadings& read = cache.ranks.at(rank);
    KnownSteps known;
    for (const MomentReadings& set : read.sets) {
        const states::Reading& reading = set.front();
        if (const auto step =
                reading.integers.empty() ? std::nullopt : integerOf(reading.integers.front().value)) {
            known.add(*step, reading.event);
        }
    }
    if (known.isEmpty() || known.reach().first == known.reach().last) {
        if (!read.restarting.isEmpty()) {
            c.session.timeSteps().setLoopOfHistory(rank,
                                                   {.place = read.loopPlace, .noCounters = read.restarting});
        }
        co_return KnownSteps();
    }
    c.session.timeSteps().setLoopOfHistory(
        rank, {.place = read.loopPlace, .isOnly = true, .noCounters = read.restarting});
    co_return known;
}

bool hasStartOf(const StepLoop& loop, const ReadySpan& span, StepNumber step) {
    return span.startsRun || (!loop.countsFromLateStart() && step >= loop.firstWhole());
}

bool hasEndOf(const StepLoop& loop, const ReadySpan& span, StepNumber step) {
    return span.reachesEnd || loop.exit || step < loop.last();
}

Error stepOutsideRun(const StepLoop& loop, bool isLater) {
    return failure((isLater ? u"there is no such step; the last time step of rank %1 is %2"_s
                            : u"there is no such step; the first time step of rank %1 is %2"_s)
                       .arg(rankText(loop.rank), QString::number(isLater ? loop.last() : loop.first())));
}

} // namespace

Task<> readTimeLoopOfSets(Context& c, RankId rank) {
    if (historyOf(c) != nullptr) {
        co_await stepsOfSets(c, rank);
    }
    co_return Unit{};
}

Task<> probeTimeLoop(Context& c, RankId rank, StepSpan steps) {
    HistoryApi* history = historyOf(c);
    if (history == nullptr) {
        co_return Unit{};
    }
    const KnownSteps known = co_await stepsOfSets(c, rank);
    if (known.isEmpty()) {
        co_return co_await provideTimeLoop(c, rank);
    }
    if (history->spanOf(rank)) {
        co_await attempt(measureSteps(c, rank)); // A final state alone has no past to measure.
        if (c.session.timeSteps().chosen(rank) != nullptr) {
            co_return Unit{};
        }
    }
    // The span must have a part of the loop, so it begins no later than the last set in it.
    const StepSpan reach = known.reach();
    const auto last = double(c.session.recording().timeline().lastEvent(rank).value());
    const double from = known.eventOf(std::min(steps.first - 1, reach.last));
    const double to = known.eventOf(std::clamp(steps.last, reach.first, StepNumber{INT32_MAX}) + 2);
    co_await awaitHistory(c, history->probe(rank, EventIndex(std::uint64_t(std::clamp(from, 1.0, last))),
                                            EventIndex(std::uint64_t(std::clamp(to, 1.0, last)))));
    co_return Unit{};
}

Task<> provideTimeLoop(Context& c, RankId rank) {
    if (historyOf(c) == nullptr) {
        co_return Unit{};
    }
    co_await readTimeLoopOfSets(c, rank);
    co_await providePast(c, rank);
    co_await measureSteps(c, rank);
    // The last interval of a run can be too short for a pass, or lie behind the loop.
    const StepLoop* loop = c.session.timeSteps().chosen(rank);
    if (loop == nullptr || loop->countsFromLateStart()) {
        const QVector<RankId> ranks(1, rank);
        co_await provideWidePast(c, ranks);
    }
    co_return Unit{};
}

bool hasStepsInSpan(const Context& c, RankId rank, StepSpan steps) {
    const std::optional<ReadySpan> span = historyOf(c) != nullptr ? historyOf(c)->spanOf(rank) : std::nullopt;
    const StepLoop* loop = c.session.timeSteps().chosen(rank);
    return !span ||
           (loop != nullptr && hasStartOf(*loop, *span, steps.first) && hasEndOf(*loop, *span, steps.last));
}

Task<> probeTimeSteps(Context& c, RankId rank, StepSpan steps) {
    HistoryApi* history = historyOf(c);
    if (history == nullptr) {
        co_return Unit{};
    }
    const Timeline& timeline = c.session.recording().timeline();
    const auto eventNear = [last = double(timeline.lastEvent(rank).value())](double event) {
        return EventIndex(std::uint64_t(std::clamp(event, 1.0, last)));
    };
    KnownSteps known = co_await stepsOfSets(c, rank);
    const StepLoop* loop = co_await timeLoopOfRank(c, rank);
    const bool hasCounter = !loop->counter.isEmpty();
    constexpr double kFirstMarginEvents = 8;
    // Each miss doubles the margin, so the search ends at the latest with the whole run.
    for (double margin = kFirstMarginEvents; !hasStepsInSpan(c, rank, steps); margin *= 2) {
        loop = c.session.timeSteps().chosen(rank);
        if (loop != nullptr && !loop->countsFromLateStart()) {
            known.add(*loop, timeline);
        }
        const ReadySpan span = history->spanOf(rank).value();
        if (span.startsRun && span.reachesEnd) {
            break;
        }
        double first = 1; // without a counter, only the passes from the start give the number
        auto last = double(span.last.value()) + (span.startsRun ? double(span.last.value()) : 0);
        if (hasCounter) {
            first = known.eventOf(steps.first - 1) - margin;
            last = known.eventOf(std::min(steps.last, StepNumber{INT32_MAX}) + 2) + margin;
        }
        const EventIndex from = eventNear(first);
        const EventIndex to = eventNear(last);
        if ((from >= span.first || span.startsRun) && (to < span.last || span.reachesEnd)) {
            margin = std::max(margin, double(span.last.value() - span.first.value()) / 4);
            continue; // that span has not had the steps
        }
        co_await awaitHistory(c, history->probe(rank, from, to));
        co_await measureSteps(c, rank);
    }
    loop = co_await timeLoopOfRank(c, rank);
    const ReadySpan span = history->spanOf(rank).value();
    if ((steps.first > loop->last() && !span.startsRun) ||
        (steps.first < loop->first() && !span.reachesEnd)) {
        co_return stepOutsideRun(*loop, steps.first > loop->last());
    }
    co_return Unit{};
}

Task<> withProbes(Context& c, Task<> task) {
    HistoryApi* history = historyOf(c);
    if (history == nullptr) {
        co_return co_await task;
    }
    // A cancelled verb cannot wait for the way back.
    const auto ending = qScopeGuard([&c] {
        if (!verbsAreFrozen && historyOf(c) != nullptr) {
            historyOf(c)->dropProbes();
        }
    });
    const Status done = co_await attempt(std::move(task));
    if (!done && done.error().code != ErrorCode::Cancelled) {
        co_await awaitHistory(c, history->endProbes(true));
    }
    co_return done;
}

namespace {

Task<> settleAtTimeSteps(Context& c, QVector<RankId> ranks, StepSpan steps) {
    HistoryApi& history = *historyOf(c);
    constexpr qsizetype kMostRanks = 16; // no more are restored at once
    ranks.resize(std::min(ranks.size(), kMostRanks));
    // The probes for the first rank take the others along, so these seldom need any of their own.
    for (const RankId rank : std::as_const(ranks)) {
        co_await probeTimeLoop(c, rank, steps);
        co_await measureSteps(c, rank);
        co_await probeTimeSteps(c, rank, steps);
        co_await awaitHistory(c, history.endProbes(false));
    }
    co_return Unit{};
}

Task<> settleAtCall(Context& c, CallRef call) {
    HistoryApi& history = *historyOf(c);
    const Call events = c.session.recording().timeline().call(call);
    const EventIndex last = std::max(events.begin, events.end);
    const std::optional<ReadySpan> span = history.spanOf(call.rank);
    if (!span || events.begin <= span->first || last > span->last) {
        co_await awaitHistory(c, history.probe(call.rank, EventIndex(events.begin.value() - 1), last));
        co_await awaitHistory(c, history.endProbes(false));
    }
    co_return Unit{};
}

} // namespace

Task<> provideTimeSteps(Context& c, QVector<RankId> ranks, StepSpan steps) {
    if (historyOf(c) == nullptr || ranks.isEmpty()) {
        return finishedTask(Unit{});
    }
    return withProbes(c, settleAtTimeSteps(c, std::move(ranks), steps));
}

Task<> provideTimeStep(Context& c, RankId rank, StepNumber step) {
    return provideTimeSteps(c, {rank}, {.first = step, .last = step});
}

Task<> provideCall(Context& c, CallRef call) {
    return historyOf(c) != nullptr ? withProbes(c, settleAtCall(c, call)) : finishedTask(Unit{});
}

} // namespace stopline::app
