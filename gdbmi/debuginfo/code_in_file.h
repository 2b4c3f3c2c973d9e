#pragma once

#include <cstdint>
#include <string_view>

struct Dwfl_Module;

namespace stopline::debuginfo {

/// Returns the file's bytes for a run-time address, so they have no breakpoints or patches. The result is
/// empty if no segment has them.
[[nodiscard]] std::string_view codeInFile(Dwfl_Module* module, std::uint64_t address, std::uint64_t size);

} // namespace stopline::debuginfo
