#include "app/verbs/past/same_line_move.h"

#include "app/verbs/operations.h"
#include "app/verbs/questions/question.h"
#include "app/verbs/state/rank_report.h"
#include "replay/debugger/session/steps/time_steps.h"

#include <algorithm>

namespace stopline::app {

using namespace replay;

namespace {

/// The MPI calls that the rank has begun in its time step. Nothing if it is in none, or just at its first
/// call.
std::optional<std::uint32_t> callsIntoStep(UsesAll session, const RankView& view) {
    const TimeSteps& steps = session.timeSteps();
    const Timeline& timeline = session.recording().timeline();
    const StepLoop* loop = steps.chosen(view.rank);
    const std::uint32_t step = steps.stepAt(view.rank, view.place.event);
    const auto call = timeline.callAt(view.rank, view.place.event);
    if (loop == nullptr || !call || !view.location.known() || step > loop->steps->count()) {
        return std::nullopt;
    }
    const bool isAtCall = timeline.isBegin(view.rank, view.place.event);
    if (step == 0) { // it may be before the first call of the first step
        const bool isJustBefore = !isAtCall && call->call.value() + 1 == loop->steps->calls(1).first;
        return isJustBefore ? std::optional(0U) : std::nullopt;
    }
    const std::uint32_t before = call->call.value() - loop->steps->calls(step).first;
    if (isAtCall) {
        return before != 0 ? std::optional(before) : std::nullopt;
    }
    return before + 1;
}

/// `range` is a whole time step. The result begins with the last of so many calls.
std::optional<seek::ScanRange> rangeAfterCalls(UsesAll session, RankId rank, std::uint32_t step,
                                               std::uint32_t calls, seek::ScanRange range) {
    const auto all = session.timeSteps().chosen(rank)->steps->calls(step);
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

Task<bool> moveToSameLines(Context& c, std::uint32_t step, std::vector<std::optional<Place>> places) {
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
    TimeSteps& steps = c.session.timeSteps();
    for (const RankId rank : std::as_const(ranks)) {
        steps.update(rank);
    }
    c.wakeOn(&steps, &TimeSteps::changed);
    c.progress(QStringLiteral("Finding the time steps"));
    co_await c.until(
        [&] { return std::ranges::none_of(ranks, [&](RankId rank) { return steps.busy(rank); }); });
    c.progress({});
    for (const RankId rank : std::as_const(ranks)) {
        const RankView view = c.session.ranks().rank(rank);
        const std::optional<std::uint32_t> calls = callsIntoStep(c.session, view);
        if (!calls || step > steps.chosen(rank)->steps->count()) {
            continue;
        }
        const QuestionLine question{
            .subject = {}, .ranks = rankText(rank), .firstStep = step, .lastStep = step, .hasSteps = true};
        const RankRanges ranges = co_await rangesOf(c, question);
        LineDestination& destination = destinations[rank];
        destination.file = view.location.file;
        destination.line = view.location.line;
        const seek::ScanRange& whole = ranges.at(rank);
        if (const auto later = rangeAfterCalls(c.session, rank, step, *calls, whole)) {
            destination.ranges.push_back(*later);
        }
        destination.ranges.push_back(whole);
    }
    c.reply.text.removeDuplicates();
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
    for (const RankId rank : ranks) {
        const auto frames = co_await c.ask(c.session.inspector().stack(rank));
        const auto frame = std::find_if(frames.rbegin(), frames.rend(),
                                        [&](const mi::Frame& one) { return one.function == function; });
        if (frame != frames.rend()) {
            c.session.inspector().selectFrame(rank, *frame);
        }
    }
    co_return Unit{};
}

} // namespace stopline::app
