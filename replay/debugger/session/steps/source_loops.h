#pragma once

#include <string_view>
#include <vector>

namespace stopline::replay {

/// The lines of a `for`, `while` or `do` statement, with its body.
struct SourceLoop {
    /// The meaning that the names of its counters suggest. Blocks are several time steps each.
    enum class Counts { Unknown, Steps, Blocks };

    int first = 0;
    int last = 0;
    Counts counts = Counts::Unknown;

    [[nodiscard]] bool holds(int line) const { return first <= line && line <= last; }
};

/// The loops of a C, C++ or Fortran file. An outer loop precedes its inner ones.
[[nodiscard]] std::vector<SourceLoop> sourceLoops(std::string_view path, std::string_view text);

} // namespace stopline::replay
