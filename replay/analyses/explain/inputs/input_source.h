// Follows a value back to the job's input.
#pragma once

#include "replay/analyses/explain/inquest/trail.h"

#include <variant>

namespace stopline::replay {

struct InputSource {
    QString place;      ///< "case.in:12: dt = 0.5", "byte 240 of inflow.bin", "the default of `clay`"
    QString sentence;   ///< "`dt` = 0.5 comes from case.in:12: dt = 0.5"; without a full stop
    explain::Step step; ///< for a verdict, with the role Input: the statement that has read or set the value
    int distance = 0;   ///< the computations between the input and the operand; 0: it was only copied
};

/// The inputs from which an operand, or the last link of a trail, is copied or computed, the nearest first.
/// It follows at most so many computations, adds nothing to the answer, and never fails.
Task<std::vector<InputSource>> findInputSources(Inquest& inquest, std::variant<OriginChoice, Trail> start,
                                                int computations);

} // namespace stopline::replay
