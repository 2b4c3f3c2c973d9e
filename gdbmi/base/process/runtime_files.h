// Recognises the runtime libraries of a rank by the names of their files.
#pragma once

#include <string_view>

namespace stopline::process {

/// Before glibc 2.34, the functions for threads were in a file of their own.
[[nodiscard]] bool isLibcFile(std::string_view path);
[[nodiscard]] bool isOpenMpFile(std::string_view path);
/// Returns true for a library that Stopline loads into a rank.
[[nodiscard]] bool isPreloadedFile(std::string_view path);

} // namespace stopline::process
