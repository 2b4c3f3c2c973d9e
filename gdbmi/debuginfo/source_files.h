#pragma once

#include <set>
#include <string>

namespace stopline::debuginfo {

/// Returns the files in the line tables of a program or library, without the system's headers. A file that is
/// newer than the program has been edited, and is left out.
[[nodiscard]] std::set<std::string> unchangedSourcesOf(const std::string& program);

} // namespace stopline::debuginfo
