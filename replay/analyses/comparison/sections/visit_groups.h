// Decides which visits of a line on different ranks belong together.
#pragma once

#include "replay/analyses/comparison/run_source.h"
#include "replay/protocol/visit_protocol.h"

#include <functional>

namespace stopline::compare {

enum class VisitGrouping : std::uint8_t {
    Auto,
    ByNumber,      ///< The Nth visit of each rank.
    ByCollectives, ///< All visits between two blocking collectives over all ranks.
};

/// The visits of one rank, with digests as their values.
struct VisitHistory {
    std::vector<seek::Visit> visits;
    std::uint64_t reached = UINT64_MAX; ///< The visits are known up to this event.
    // readCalls() sets the remaining fields.
    std::vector<std::uint64_t> collectives = {}; ///< The begin events of the collectives, up to `reached`.
    bool complete = false;                       ///< It is true if it is known up to MPI_Finalize.

    /// Also drops the visits after MPI_Finalize, which a rank that replays alone does not make.
    void readCalls(RunSource& run, RankId rank, const std::function<void()>& tick);
};

struct VisitGroup {
    struct Share {
        RankId rank{0};
        std::span<const seek::Visit> visits; ///< The span is never empty.
    };
    std::vector<Share> shares;
    seek::SectionDigest digest;
    std::string whyMissing; ///< It is set if a visit has no value.
};

/// Returns only the groups that all ranks have finished. They point into `ranks`.
[[nodiscard]] std::vector<VisitGroup> groupVisits(const std::vector<VisitHistory>& ranks,
                                                  VisitGrouping grouping);
/// Chooses the grouping by number, unless the ranks or the runs seem to visit the line once for each block or
/// row that they own.
[[nodiscard]] VisitGrouping chooseGrouping(const std::vector<VisitHistory>& good,
                                           const std::vector<VisitHistory>& bad);

} // namespace stopline::compare
