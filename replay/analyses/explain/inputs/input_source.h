// Follows a value back to the job's input.
#pragma once

#include "replay/analyses/explain/inquest/trail.h"

#include <variant>

namespace stopline::replay {

struct InputSource {
    /// It is a text such as "case.in:12: dt = 0.5", "byte 240 of inflow.bin", "the default of `clay`".
    QString place;
    /// A sentence without its full stop, such as "`dt` = 0.5 comes from case.in:12: dt = 0.5".
    QString sentence;
    explain::Step step; ///< The statement that has read or set the value, as a step with the role Input.
    /// The number of computations between the input and the operand. Zero means that it was only copied.
    int distance = 0;
};

/// Returns the inputs from which an operand, or the last link of a trail, is copied or computed, the nearest
/// first. It follows at most so many computations, adds nothing to the answer, and never fails.
Task<std::vector<InputSource>> findInputSources(Inquest& inquest, std::variant<OriginChoice, Trail> start,
                                                int computations);

} // namespace stopline::replay
