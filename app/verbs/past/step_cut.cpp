#include "app/verbs/past/step_cut.h"

#include "app/verbs/past/alignment_verbs.h"
#include "app/verbs/past/step_waits.h"
#include "replay/model/summaries/call_reader.h"

#include <algorithm>
#include <map>

namespace stopline::app {

using namespace replay;

namespace {

/// Returns the calls of the step on each of the ranks whose numbers mean the same as those of `subject`.
std::map<RankId, RunRange::Calls> callsOfStep(const Context& c, RankId subject, StepNumber step,
                                              const QVector<RankId>& ranks) {
    const TimeSteps& steps = c.session.timeSteps();
    const StepLoop* own = steps.chosen(subject);
    std::map<RankId, RunRange::Calls> calls;
    if (own == nullptr || own->countsFromLateStart()) {
        return calls;
    }
    for (const RankId rank : ranks) {
        const StepLoop* loop = steps.chosen(rank);
        if (loop == nullptr || !steps.problem(rank).isEmpty() || loop->countsFromLateStart() ||
            lineText(loop->place) != lineText(own->place)) {
            continue;
        }
        const StepPass* pass = loop->find(step);
        calls[rank] =
            pass != nullptr ? loop->callsOf(*pass, c.session.recording().timeline()) : RunRange::Calls();
    }
    return calls;
}

} // namespace

Task<StepCut> findCutOfStep(Context& c, Point start, std::int64_t step, QVector<RankId> ranks) {
    const RankId subject = start.call.rank;
    ranks.removeIf([&](RankId rank) { return rank == subject || !c.session.searches().hasSeeker(rank); });
    const StepNeeds needs{.isPatient = true, .steps = {step}};
    co_await awaitTimeSteps(c, ranks, needs);
    const Line nearest = co_await findNearestCut(c, start);

    const Timeline& timeline = c.session.recording().timeline();
    const std::map<RankId, RunRange::Calls> calls = callsOfStep(c, subject, step, ranks);
    const Cut earliest = timeline.pastFrontier(start).cut;
    const Cut latest = timeline.futureFrontier(start).cut;
    Cut wanted = nearest.cut;
    for (const auto& [rank, own] : calls) {
        if (own.first < own.end) {
            const auto i = std::size_t(rank.value());
            const Place first = std::max(timeline.placeOf({{rank, CallIndex{own.first}}, false}),
                                         timeline.reachableFrom(rank));
            wanted.at(i) = std::max(earliest.at(i), std::min(latest.at(i), first));
        }
    }
    StepCut cut{.places = wanted == nearest.cut ? wanted : timeline.closeUp(wanted, subject).cut};
    for (const auto& [rank, own] : calls) {
        const EventIndex event = cut.places.at(std::size_t(rank.value())).event;
        const std::uint32_t begun = callsBefore(timeline, rank, EventIndex(event.value() + 1));
        if (begun <= own.first || begun > own.end) {
            cut.elsewhere << rank;
        }
    }
    co_return cut;
}

} // namespace stopline::app
