#include "replay/analyses/session/api/memory_coverage.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

Coverage coverageOfCheck(std::span<const RankMemory> ranks, const Coverage& history) {
    using Limit = Coverage::Limit;
    Coverage coverage;
    for (const RankMemory& one : ranks) {
        if (one.summary || !one.problems.empty()) {
            coverage.addRank(one.rank);
        }
        if (!one.summary) {
            coverage.addGap(Limit::Unfinished,
                            one.error.isEmpty() ? u"the search was cancelled"_s : u"the rank "_s + one.error,
                            {one.rank});
            continue;
        }
        if (one.summary->firstEvent != 0) {
            coverage.addGap(Limit::LostStart, u"the start of the run was not searched"_s, {one.rank});
        }
        if (!one.summary->complete) {
            coverage.addGap(Limit::Unfinished, u"the end of the run was not searched"_s, {one.rank});
        }
        for (const std::string& gap : one.summary->gaps) {
            coverage.addGap(Limit::Skipped, u"the rank "_s + QString::fromStdString(gap), {one.rank});
        }
    }
    for (const Coverage::Gap& gap : history.gaps()) { // the search knows nothing of these
        if (gap.limit == Limit::AbsentRank || gap.limit == Limit::LostEnd) {
            coverage.addGap(gap.limit, gap.reason, gap.ranks);
        }
    }
    return coverage;
}

} // namespace stopline::replay
