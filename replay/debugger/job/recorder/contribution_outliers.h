// Finds the members of a reduction whose contributions stand out.
#pragma once

#include "tracelib/format/logs/contributions.h"

#include <span>
#include <vector>

namespace stopline::replay {

struct ContributionOutlier {
    /// The strongest first.
    enum class Reason : std::uint8_t {
        NotFinite,
        FarOff,  ///< It is far from the others, or has the other sign.
        Decides, ///< It is the minimum or the maximum.
    };
    std::size_t member = 0; ///< This is the index of the contribution.
    Reason reason = Reason::Decides;
    friend bool operator==(const ContributionOutlier&, const ContributionOutlier&) = default;
};

/// A value that more than a quarter of the members share is no outlier. A member can be listed once for each
/// element.
[[nodiscard]] std::vector<ContributionOutlier>
findOutliers(std::span<const trace::Contribution> contributions);

} // namespace stopline::replay
