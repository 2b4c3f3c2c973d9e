// Compilers load and compute more than the source says, and then discard it. This reads the code after an
// instruction, to see what every execution does with its bytes.
#pragma once

#include "replay/seeker/mechanisms/flow/taint.h"

#include <functional>

namespace stopline::flow {

/// One bit for each byte.
struct Uses {
    Taint::Labels possible = 0;
    Taint::Labels certain = 0;
};

using CodeReader = std::function<const Instruction*(std::uint64_t address)>;

/// `bytes` is memory that the instruction reads, or a register that it writes. `machine` is the state before
/// one execution. It supplies the indices of permutations, which compilers keep constant.
[[nodiscard]] Uses usesOf(const Instruction& instruction, const Part& bytes, const Machine& machine,
                          const CodeReader& code);

} // namespace stopline::flow
