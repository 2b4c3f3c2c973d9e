// For `n = n + 1; x = 2 * n`, optimised code loads n once. The operand of x is then an old value of n.
#pragma once

#include <set>
#include <string>

namespace stopline::seek {

/// The lines shortly before a statement that update one of its variables from its own value.
[[nodiscard]] std::set<int> updatesBefore(const std::string& file, int line);

} // namespace stopline::seek
