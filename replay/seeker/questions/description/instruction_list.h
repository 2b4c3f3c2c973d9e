#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace stopline::description {

/// A line for each instruction, with the fields of `Instruction` in stopline_gdb/machine/instructions.py.
/// It ends before bytes that are invalid or incomplete.
[[nodiscard]] std::string listInstructions(std::string_view code, std::uint64_t address);

} // namespace stopline::description
