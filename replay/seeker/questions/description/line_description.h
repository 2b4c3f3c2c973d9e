// The stops of a line, as JSON for stops/copies.py.
#pragma once

#include <string>
#include <vector>

namespace stopline::description {

/// The words are PID FILE LINE, and an address in each of the line's functions that gdb knows. The answer is
/// `null` if there is no such line.
[[nodiscard]] std::string describeLine(const std::vector<std::string>& words);

} // namespace stopline::description
