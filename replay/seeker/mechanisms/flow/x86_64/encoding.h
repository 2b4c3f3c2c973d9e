#pragma once

#include <cstddef>
#include <cstdint>

namespace stopline::flow {

/// The fields of an instruction's bytes, for code that copies or changes them.
struct Encoding {
    static constexpr int kTwoByteMap = 0x100;

    std::size_t opcodeOffset = 0; ///< of the first byte after the legacy prefixes and REX
    std::size_t modRmOffset = 0;  ///< 0: none
    int opcode = 0;               ///< with kTwoByteMap; -1: it is in another map or has VEX
    std::uint8_t regField = 0;    ///< of ModRM, with its extension by REX, as the next one
    std::uint8_t rmField = 0;
    std::uint8_t segment = 0; ///< the prefix of fs or gs
    bool rmIsMemory = false;
    bool isRelative = false; ///< that memory is addressed by the instruction pointer
    bool wide = false;
    bool repeats = false;
    bool isLocked = false;
    bool shortOperand = false;
    bool shortAddress = false;
};

} // namespace stopline::flow
