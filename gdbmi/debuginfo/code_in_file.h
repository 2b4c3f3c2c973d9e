#pragma once

#include <cstdint>
#include <string_view>

struct Dwfl_Module;

namespace stopline::debuginfo {

/// The bytes for a run-time address, without breakpoints and patches. Empty if no segment has them.
[[nodiscard]] std::string_view codeInFile(Dwfl_Module* module, std::uint64_t address, std::uint64_t size);

} // namespace stopline::debuginfo
