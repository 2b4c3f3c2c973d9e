// The places of AArch64's registers, and its instructions as words.
#pragma once

#include "gdbmi/base/processor/processor.h"

#include <cstring>
#include <string_view>

namespace stopline::processor {

/// These are indices into Registers::words, which begin with x0 to x30.
enum RegisterPlace : std::uint8_t {
    kCallNumberAt = 8,
    kLinkAt = 30,
    kStackAt,
    kPcAt,
    kStateAt,
    kThreadPointerAt,
    kRunningCallAt,
};

using Instruction = std::uint32_t;

/// Returns 0, which is no instruction, if `code` is too short.
inline Instruction instructionAt(std::string_view code, std::size_t offset) {
    Instruction one = 0;
    if (offset < code.size() && code.size() - offset >= sizeof one) {
        std::memcpy(&one, &code[offset], sizeof one);
    }
    return one;
}

inline Instruction lastInstructionOf(std::string_view code) {
    return instructionAt(code, code.size() - sizeof(Instruction));
}

/// Returns true for a `bl` instruction.
inline bool isDirectCall(Instruction one) {
    return one >> 26 == 0b100101;
}

} // namespace stopline::processor
