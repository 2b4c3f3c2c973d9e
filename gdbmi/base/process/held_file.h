#pragma once

#include <string>

namespace stopline::agent {

/// A path to the file that had this name before it was replaced, if the process runs it or has it open.
/// Otherwise it is empty.
[[nodiscard]] std::string heldFileOf(long process, const std::string& path);

} // namespace stopline::agent
