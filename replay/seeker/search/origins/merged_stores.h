// Optimised code has one store for the branches of `if (c) x[i] = a; else x[i] = b;`, under one of their
// lines.
#pragma once

#include <set>
#include <string>

namespace stopline::seek {

/// The lines of the other statements nearby that have the same left side as this one.
[[nodiscard]] std::set<int> rivalAssignments(const std::string& file, int line);

} // namespace stopline::seek
