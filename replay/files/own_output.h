#pragma once

#include <set>
#include <string>

namespace stopline::replay {

/// The files that this process has open, and those of the commands that its output is piped to, such as tee.
[[nodiscard]] std::set<std::string> debuggersFiles();

} // namespace stopline::replay
