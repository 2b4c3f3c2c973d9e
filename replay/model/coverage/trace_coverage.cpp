#include "replay/model/coverage/trace_coverage.h"

#include "replay/model/timeline/timeline.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

Coverage coverageOfTrace(const Timeline& timeline) {
    Coverage coverage = Coverage::whole(); // before the first run, nothing has happened
    for (int number = 0; number < timeline.rankCount(); ++number) {
        const RankId rank(number);
        coverage.addRank(rank);
        if (timeline.firstEvent(rank).value() > 1 && timeline.isPartial()) {
            coverage.addGap(Coverage::Limit::LostStart,
                            u"the earlier events are not loaded yet; `refresh all` loads them"_s, {rank});
        } else if (timeline.firstEvent(rank).value() > 1) {
            coverage.addGap(
                Coverage::Limit::LostStart,
                u"the oldest events were dropped; a larger --keep, --history-events or --history-size keeps more"_s,
                {rank});
        }
        if (timeline.brokenOff(rank)) {
            coverage.addGap(Coverage::Limit::LostEnd, u"the recording lacks the last events"_s, {rank});
        }
    }
    return coverage;
}

} // namespace stopline::replay
