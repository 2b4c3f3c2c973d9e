#pragma once

#include "replay/seeker/mechanisms/expression/constructs.h"
#include "replay/seeker/mechanisms/expression/statement_order.h"

#include <optional>
#include <vector>

namespace stopline::expression {

/// What the source tells about the executions of a line.
struct LineText {
    LineText(const StatementOrder& order, const Scope& scope);

    std::vector<Construct> loops;    ///< around it in its function, innermost first
    std::optional<Construct> choice; ///< the innermost construct around it, if that is no loop
    int branch = 0;                  ///< of `choice`
    bool isReadable = false;
    bool repeats = false; ///< it lies in a loop, or a loop has inlined its function
    bool beginsLoop = false;
    bool isPlain = true; ///< it has no macro and no array section, which can repeat an operation
    bool tests = false;  ///< it has an `if` or a conditional operator
    bool assignsOnce = false;
    bool assignsNumber = false; ///< an execution stores one real number or integer
    bool assignsComplex = false;
};

} // namespace stopline::expression
