// Tells a slow loop from one that comes no closer to its end.
#pragma once

#include "replay/analyses/explain/inquest/trail.h"

namespace stopline::replay {

struct LoopProgress {
    enum class Kind : std::uint8_t {
        Unknown,    ///< The condition was tested only once.
        Stands,     ///< It has the same operands each time.
        Wanders,    ///< They change, but come no closer to each other, or far too slowly.
        NotANumber, ///< An operand is a NaN, so that most comparisons fail.
        Approaches,
    };
    Kind kind = Kind::Unknown;
    QString text = {}; ///< It completes "its condition ...".
};

/// Compares the numbers that decide an exit at its first and its latest visits. A flag is followed to the
/// comparison that has set it.
Task<LoopProgress> progressOf(Inquest& inquest, RankId rank, experiment::LoopExit exit);

} // namespace stopline::replay
