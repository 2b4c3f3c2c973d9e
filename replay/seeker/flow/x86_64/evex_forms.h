// Capstone lacks many AVX-512 instructions on registers of 16 and 32 bytes, but knows those on 64 bytes.
#pragma once

#include "replay/seeker/flow/instruction.h"

namespace stopline::flow {

/// The encoding of the same operation on 64 bytes. Empty if `code` is no narrower EVEX instruction.
[[nodiscard]] std::string widened(std::string_view code);

/// Turns the decoded result of widened() into the instruction of `code`. False if they differ in more than
/// the number of their lanes.
[[nodiscard]] bool narrow(Instruction& instruction, std::string_view code);

} // namespace stopline::flow
