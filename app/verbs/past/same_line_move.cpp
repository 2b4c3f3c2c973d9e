#include "app/verbs/past/same_line_move.h"

#include "app/verbs/operations.h"
#include "app/verbs/past/step_waits.h"
#include "app/verbs/questions/question.h"
#include "app/verbs/state/rank_answers.h"
#include "app/verbs/state/rank_report.h"

#include <algorithm>

namespace stopline::app {

using namespace replay;

namespace {

/// The MPI calls that the rank has begun in its time step. Nothing if it is in none, or just at its first
/// call.
std::optional<std::uint32_t> callsIntoStep(UsesAll session, const RankView& view) {
    const Timeline& timeline = session.recording().timeline();
    const StepLoop* loop = session.timeSteps().chosen(view.rank);
    const StepSpan steps = session.timeSteps().stepsOf(view);
    const StepPass* pass = loop != nullptr && steps.first <= steps.last ? loop->find(steps.first) : nullptr;
    if (pass == nullptr || !view.location.known()) {
        return std::nullopt;
    }
    const std::uint32_t begun =
        callsBefore(timeline, view.rank, EventIndex(view.place.event.value() + 1)) - pass->head.gap;
    if (timeline.isBegin(view.rank, view.place.event)) {
        return begun > 1 ? std::optional(begun - 1) : std::nullopt;
    }
    return begun;
}

/// `range` is a whole time step. The result begins with the last of so many calls.
std::optional<seek::ScanRange> rangeAfterCalls(UsesAll session, RankId rank, StepNumber step,
                                               std::uint32_t calls, seek::ScanRange range) {
    const StepLoop* loop = session.timeSteps().chosen(rank);
    const StepPass* pass = loop != nullptr ? loop->find(step) : nullptr;
    const auto all =
        pass != nullptr ? loop->callsOf(*pass, session.recording().timeline()) : RunRange::Calls();
    if (calls < 2 || all.first + calls > all.end) {
        return std::nullopt;
    }
    const CallRef last{rank, CallIndex{all.first + calls - 1}};
    const std::uint64_t begin = session.recording().timeline().call(last).begin.value();
    range.from = {begin - 1, begin};
    return range;
}

} // namespace

QVector<RankId> ranksNearShown(UsesAll session) {
    constexpr int kMostRanks = 16;
    const int count = session.ranks().rankCount();
    QVector<RankId> ranks;
    for (int i = 0; i < std::min(count, kMostRanks); ++i) {
        const RankId rank((session.ranks().shownRank().value() + i) % count);
        if (session.ranks().rank(rank).phase == RankPhase::Stopped) {
            ranks << rank;
        }
    }
    return ranks;
}

Task<bool> moveToSameLines(Context& c, std::int64_t step, std::vector<std::optional<Place>> places) {
    const RankView shown = c.session.ranks().rank(c.session.ranks().shownRank());
    if (shown.phase != RankPhase::Stopped || !c.session.searches().whyNotSearch().isEmpty() ||
        !callsIntoStep(c.session, shown)) {
        co_return false;
    }
    std::map<RankId, LineDestination> destinations;
    for (std::size_t i = 0; i < places.size(); ++i) {
        const RankId rank{int(i)};
        const bool isAbsent = c.session.ranks().alone() && !c.session.searches().hasSeeker(rank);
        if (places[i] && !isAbsent) {
            destinations[rank].otherwise = *places[i];
        }
    }
    QVector<RankId> ranks = ranksNearShown(c.session);
    ranks.removeIf([&](RankId rank) { return !destinations.contains(rank); });
    c.dispatcher.frontEnd().refreshSources();
    const TimeSteps& steps = c.session.timeSteps();
    const StepNeeds needs{.steps = {step}};
    co_await awaitTimeSteps(c, ranks, needs);
    for (const RankId rank : std::as_const(ranks)) {
        const RankView view = c.session.ranks().rank(rank);
        const std::optional<std::uint32_t> calls = callsIntoStep(c.session, view);
        if (!calls || steps.chosen(rank)->find(step) == nullptr) {
            continue;
        }
        // The rank's span of a history has the step, so no wider one is needed.
        const seek::ScanRange past = c.session.pastValues().scans().wholePast(rank, {rank});
        const StepSpan span{.first = step, .last = step};
        const seek::ScanRange whole = co_await steps.limit(rank, past, span);
        LineDestination& destination = destinations[rank];
        destination.file = view.location.file;
        destination.line = view.location.line;
        if (const auto later = rangeAfterCalls(c.session, rank, step, *calls, whole)) {
            destination.ranges.push_back(*later);
        }
        destination.ranges.push_back(whole);
    }
    if (!destinations.contains(shown.rank) || destinations.at(shown.rank).ranges.empty()) {
        co_return false;
    }
    c.tracker().dropResume();
    const Status begun = c.session.pastValues().goToLines(destinations);
    co_await awaitSearch(c, begun);
    listRanks(c, allRanks(c.session));
    co_return true;
}

Task<> selectFunction(Context& c, QString function) {
    const QVector<RankId> ranks = ranksNearShown(c.session);
    RankAnswers stacks = askForStacks(c, ranks);
    for (const RankId rank : ranks) {
        const Result<QVector<mi::Frame>> answer = co_await stacks.next();
        const QVector<mi::Frame> frames = co_await answer;
        const auto frame = std::find_if(frames.rbegin(), frames.rend(),
                                        [&](const mi::Frame& one) { return one.function == function; });
        if (frame != frames.rend()) {
            c.session.inspector().selectFrame(rank, *frame);
        }
    }
    co_return Unit{};
}

} // namespace stopline::app
