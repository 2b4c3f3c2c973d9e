// A doubt about the line of an assignment in optimised code.
#pragma once

#include <tuple>
#include <vector>

namespace stopline::seek {

/// The part of a Provenance whose last link is an assignment. It lists the lines that may have made the
/// store in place of the link's own line.
struct OtherLines {
    std::vector<int> lines = {};
    /// The line table speaks against all of them, but a compiler can give a branch the line of another.
    bool areUnlikely = false;
    auto fields() { return std::tie(lines, areUnlikely); }
};

} // namespace stopline::seek
