// Compares the values of a section in two runs as multisets, so their decompositions do not matter.
#pragma once

#include "replay/analyses/comparison/options.h"
#include "replay/analyses/comparison/sections/section_pool.h"

namespace stopline::compare {

/// The values of one run that have no counterpart in the other.
struct UnmatchedValues {
    struct Listed {
        SectionElement element;
        /// These two count how often its value occurs here and in the other run. If that has it too, the
        /// element is only one of several that may be wrong.
        std::size_t occurs = 1;
        std::size_t occursThere = 0;
        /// The element of the other run at the same point of a grid, or else with the same neighbours.
        std::optional<SectionElement> partner = {};
    };
    /// The values of one rank that the other run lacks altogether.
    struct Region {
        RankId rank{0};
        std::size_t count = 0;
        QString section; ///< The array section that encloses them.
    };
    std::size_t total = 0; ///< The number of all values.
    std::size_t count = 0;
    std::vector<Region> regions;
    std::vector<Listed> listed; ///< A few of the values, the most promising one first.
};

struct SectionMismatch {
    UnmatchedValues good;
    UnmatchedValues bad;
    /// A tiny fraction of the largest value, within which all values would have a counterpart, or 0 if there
    /// is none.
    double rounding = 0;
};

/// Returns nothing if each value has a counterpart. `tick` is called often, and may throw.
[[nodiscard]] std::optional<SectionMismatch> matchSections(const SectionPool& good, const SectionPool& bad,
                                                           const Tolerance& tolerance,
                                                           const std::function<void()>& tick);

} // namespace stopline::compare
