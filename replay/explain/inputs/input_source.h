// Follows a value back to the job's input.
#pragma once

#include "replay/explain/inquest/trail.h"

namespace stopline::replay {

struct InputSource {
    enum class Kind : std::uint8_t {
        Line,    ///< of a text file or of standard input
        Element, ///< of a binary file
        Argument,
        Variable, ///< of the environment
        Default,  ///< a setting that the input leaves out
    };
    Kind kind = Kind::Line;
    QString place;      ///< "case.in:12: dt = 0.5", "byte 240 of inflow.bin", "the default of `clay`"
    QString sentence;   ///< "`dt` = 0.5 comes from case.in:12: dt = 0.5"; without a full stop
    explain::Step step; ///< for a verdict, with the role Input: the statement that has read or set the value
    int distance = 0;   ///< the computations between the input and the operand; 0: it was only copied
};

/// The inputs from which an operand is copied or computed, the nearest first. It follows at most so many
/// computations, and gives what it has found by then. It adds nothing to the answer, and never fails.
Task<std::vector<InputSource>> findInputSources(Inquest& inquest, OriginChoice operand, int computations = 6);
/// The same for the last link of a trail, whose search is not repeated.
Task<std::vector<InputSource>> findInputSources(Inquest& inquest, Trail searched, int computations);

} // namespace stopline::replay
