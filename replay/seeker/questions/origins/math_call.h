// A call of the math library is one step. Its instructions would be no good, because they look results up in
// tables, and return constants for bad arguments.
#pragma once

#include "replay/seeker/questions/origins/instruction_trace.h"

namespace stopline::seek {

enum class MathCode : std::uint8_t { None, Scalar, Vector };
/// Intel's compilers link their math library into the program.
[[nodiscard]] MathCode mathCodeAt(ProgramImage& image, Address pc);

/// The registers that can hold the arguments of a function of vectors, with their values.
[[nodiscard]] std::vector<flow::Part> vectorArguments(const flow::Machine& machine,
                                                      const std::string& symbol);
/// From the arguments that the steps of the call have read to its results. `vectors` is empty for a scalar
/// function.
[[nodiscard]] std::vector<flow::Flow> mathFlows(std::span<const Step> steps, Address cfa,
                                                std::vector<flow::Part> vectors);

/// An overflow there is the program's: in its own code, or in the power that a compiler calls for it.
[[nodiscard]] bool computesForAuthor(ProgramImage& image, Address code);

} // namespace stopline::seek
