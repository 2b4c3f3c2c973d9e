#pragma once

#include "replay/seeker/questions/lines/source_values.h"

namespace stopline::seek {

/// An optimiser copies a statement behind later tests, which then seem to lead to it. Returns true if the
/// source rules that out: the test follows the statement in the same function, and neither jumps back nor
/// ends a loop around both.
[[nodiscard]] bool onlyFollows(StatementValues& statements, const Spot& test, const Spot& statement);

} // namespace stopline::seek
