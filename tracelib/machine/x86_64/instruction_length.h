#pragma once

#include "tracelib/machine/cycle_detour.h"

namespace stopline::machine {

struct InstructionShape {
    std::size_t length = 0;      ///< as by instructionLength()
    std::size_t modRmOffset = 0; ///< 0: it has no such byte
};
[[nodiscard]] InstructionShape instructionShape(Code code);

} // namespace stopline::machine
