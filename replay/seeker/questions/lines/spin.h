#pragma once

#include "replay/seeker/questions/lines/line_questions.h"

namespace stopline::seek {

/// A loop whose last iteration has left the thread as it found it.
struct Spin {
    Stack stack;
    /// The pairs of instructions that have followed each other in that iteration.
    std::set<std::pair<Address, Address>> steps;
};

/// There is no result unless the thread spins at `end`.
[[nodiscard]] std::optional<Spin> findSpin(const LineInquiry& asked, const Mark& end);

} // namespace stopline::seek
