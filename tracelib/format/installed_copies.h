// A recording's copies of installed libraries are unpacked into a folder of their own, so that their frames
// still count as library code.
#pragma once

#include <string_view>

namespace stopline {

/// The folder lies beside the copy of the program.
inline constexpr std::string_view kInstalledCopiesFolder = "/stopline-installed/";

} // namespace stopline
