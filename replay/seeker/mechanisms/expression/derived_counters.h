// The counters of DO loops in optimised code. See resources/docs/internals/lines.md.
#pragma once

#include "replay/seeker/mechanisms/expression/statement_order.h"

namespace stopline::expression {

/// For the loops around the scope's line, by the names of their counters. A counter is left out if an
/// iteration of the machine code may not be one of the source. The result overrules the counter's location,
/// which can be stale or one step ahead.
[[nodiscard]] std::map<std::string, Term> deriveCounters(Scope scope, const StatementOrder& order);
/// Adds the derived counters to the scope of a breakpoint's condition.
[[nodiscard]] Scope withDerivedCounters(Scope scope);

} // namespace stopline::expression
