#include "replay/analyses/checks/findings/hangs/deadlock_coverage.h"

#include "replay/analyses/checks/findings/hangs/deadlocks.h"
#include "replay/model/timeline/waits/wait_finder.h"

#include <algorithm>

namespace stopline::replay {

namespace {

/// The search looks this far back for a cancel, a mismatch of collectives and a wildcard that has matched.
constexpr std::uint32_t kCallsThatSearchReads = 1024;

bool isCancelOfRequest(const trace::EventDetails& details) {
    return trace::functionClass(details.function) == trace::CallClass::Cancel;
}

/// Returns true if the verdict on this unfinished call depends on calls before the loaded ones.
bool looksBeforeStart(const Evidence& evidence, WaitFinder& finder, CallRef call) {
    const Timeline& timeline = evidence.timeline;
    const std::vector<Timeline::Awaited> awaited = timeline.awaited(call);
    const bool isInCollective =
        timeline.collectiveOf(call) ||
        std::ranges::any_of(awaited, [](const Timeline::Awaited& one) { return one.collective.has_value(); });
    if (isInCollective && evidence.activity(call.rank) == Evidence::Activity::Stuck &&
        !evidence.finalizes(call.rank) && timeline.collectives().size() <= kCallsThatSearchReads &&
        finder.of(call).empty()) {
        return true;
    }
    if (timeline.firstEvent(call.rank).value() == 1 ||
        timeline.callCount(call.rank) > kCallsThatSearchReads) {
        return false;
    }
    const bool awaitsWildcard =
        evidence.arguments(call).recvPeer == kAnySource ||
        std::ranges::any_of(awaited, [&](const Timeline::Awaited& one) {
            return one.message && timeline.messages()[one.message->value()].wildcardSource;
        });
    return (awaitsWildcard && !usesWildcards(timeline, call.rank)) ||
           (evidence.classOf(call) == trace::CallClass::Wait &&
            timeline.anyDetails(call.rank, isCancelOfRequest));
}

} // namespace

bool decidesDeadlock(const Evidence& evidence) {
    if (!evidence.timeline.isPartial()) {
        return true;
    }
    std::vector<CallRef> unfinished;
    for (std::int32_t number = 0; number < evidence.timeline.rankCount(); ++number) {
        const RankId rank(number);
        if (const MaybeCall last = evidence.lastCall(rank);
            last && !evidence.finished(*last) && evidence.activity(rank) != Evidence::Activity::Free) {
            unfinished.push_back(*last);
        }
    }
    WaitFinder finder(evidence.timeline);
    return evidence.timeline.decidesWaits(unfinished) && std::ranges::none_of(unfinished, [&](CallRef call) {
               return looksBeforeStart(evidence, finder, call);
           });
}

} // namespace stopline::replay
