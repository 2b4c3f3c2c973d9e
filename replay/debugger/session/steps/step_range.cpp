#include "replay/debugger/session/steps/step_range.h"

#include <algorithm>

namespace stopline::replay {

namespace {

/// Before the call with this index.
seek::ScanBorder borderBefore(const Timeline& timeline, RankId rank, std::uint32_t call) {
    if (call >= timeline.callCount(rank)) {
        return {};
    }
    const std::uint64_t begin = timeline.call({rank, CallIndex{call}}).begin.value();
    return {begin - 1, begin};
}

} // namespace

void limitRange(seek::ScanRange& range, const Timeline& timeline, const StepLoop& loop, StepSpan steps) {
    const RankId rank = loop.steps->rank();
    const std::uint32_t count = loop.steps->count();
    range.from = borderBefore(timeline, rank, loop.steps->calls(steps.first).first);
    range.to = borderBefore(timeline, rank, loop.steps->calls(std::min(steps.last, count)).end);
    if (!loop.isGuess() && !loop.place.file.endsWith(u".py")) {
        range.loop = {loop.place.file.toStdString(), loop.place.line, loop.callLines.first};
    }
    // A rank that has stopped between two calls may have begun the next step.
    if (const std::uint64_t last = timeline.lastEvent(rank).value();
        range.to.before == 0 && steps.last <= count && !timeline.isBegin(rank, EventIndex(last))) {
        range.to = {last, last + 1};
    }
}

StepSpan wholeSavedSteps(const Timeline& timeline, const StepLoop& loop, const LoneRank& saved) {
    const auto stepAt = [&](EventIndex event) {
        const auto call = timeline.callAt(saved.rank, std::min(event, timeline.lastEvent(saved.rank)));
        return call ? loop.steps->numberAt(call->call.value()) : 0;
    };
    return {.first = stepAt(saved.first) + 1, .last = std::max(stepAt(saved.last), 1U) - 1};
}

} // namespace stopline::replay
