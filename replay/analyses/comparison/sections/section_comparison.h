// Finds the first visit of a line at which an array section has other values than in the good run. The ranks
// first send a digest for each visit. The values themselves are fetched only where the digests disagree.
#pragma once

#include "replay/analyses/comparison/sections/section_report.h"

namespace stopline::compare {

/// A question to the seeker of one rank, and its answer.
struct VisitJob {
    RankId rank{0};
    seek::SectionRequest request;
    std::vector<seek::Visit> visits = {};
    seek::VisitSummary summary = {};
    std::uint64_t reached = UINT64_MAX; ///< See VisitHistory.
    QStringList doubts = {};            ///< Each completes "rank N ...".
};

struct VisitedRun {
    RunSource& run;
    /// Returns when all are answered. Throws CompareError.
    std::function<void(std::vector<VisitJob>&)> answer;
};

/// `tick` is called often, and may throw. Throws CompareError.
[[nodiscard]] SectionReport compareSections(const VisitedRun& good, const VisitedRun& bad,
                                            const SectionQuery& query, const Options& options,
                                            const std::function<void()>& tick);

} // namespace stopline::compare
