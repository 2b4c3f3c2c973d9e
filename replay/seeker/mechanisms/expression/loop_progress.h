// An optimiser replaces the counter of a loop by pointers and offsets. The loop's test still tells how many
// iterations are left.
#pragma once

#include "replay/seeker/mechanisms/expression/statement_order.h"

namespace stopline::expression {

/// A loop of the machine code with the jump that ends it. That jump runs once in each iteration.
struct CountedLoop {
    const StatementOrder& order;
    const FlowGraph::Loop& loop;
    std::uint64_t jump = 0;

    /// The number of iterations after the present one, for a thread that stands before an instruction of the
    /// loop. Nothing unless the test compares sums that change by the same amount in each iteration.
    [[nodiscard]] std::optional<Term> remainingAt(std::uint64_t address) const;
    /// Nothing unless the code before the loop gives it a fixed number of iterations.
    [[nodiscard]] std::optional<std::int64_t> fixedIterations() const;
};

} // namespace stopline::expression
