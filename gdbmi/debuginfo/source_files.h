#pragma once

#include <set>
#include <string>

namespace stopline::debuginfo {

/// The files in the line tables of a program or library, without the system's headers. A file that is newer
/// than the program is left out, since it has been edited since.
[[nodiscard]] std::set<std::string> unchangedSourcesOf(const std::string& program);

} // namespace stopline::debuginfo
