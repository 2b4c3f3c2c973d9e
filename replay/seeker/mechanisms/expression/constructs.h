// The loops and branches of a source file.
#pragma once

#include "gdbmi/source/source_file.h"

#include <set>
#include <string>
#include <vector>

namespace stopline::expression {

struct Construct {
    enum class Kind : std::uint8_t { Loop, Choice, Where };
    Kind kind = Kind::Loop;
    int firstLine = 0;
    int endOfHead = 0;
    int lastLine = 0; ///< of its last branch
    std::set<std::string> counters = {};
    std::vector<int> partings = {}; ///< the lines at which further branches begin

    /// Branches count from 0.
    [[nodiscard]] int branchOf(int line) const;
};

/// Returns the constructs that contain a line, which can be that of their head. The innermost one comes
/// first.
[[nodiscard]] std::vector<Construct> constructsAround(const std::vector<source::Statement>& statements,
                                                      int line);

} // namespace stopline::expression
