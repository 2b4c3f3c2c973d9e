// An optimiser replaces a loop's counter by offsets, and can still describe it by its first value.
#pragma once

#include "replay/seeker/mechanisms/expression/line_copies.h"

#include <string>

namespace stopline::expression {

/// Says why a counter in the expression may not have its value at the scope's address. Usually empty.
[[nodiscard]] std::string doubtAboutCounters(const std::string& expression, const Scope& scope,
                                             const StatementOrder& order, const LineCopies& line);

} // namespace stopline::expression
