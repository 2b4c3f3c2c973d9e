#pragma once

#include <cstddef>
#include <cstdint>

namespace stopline::flow {

/// The fields of an instruction's bytes, for code that copies or changes them.
struct Encoding {
    static constexpr int kTwoByteMap = 0x100;

    std::size_t opcodeOffset = 0; ///< of the first byte after the legacy prefixes and REX
    std::size_t modRmOffset = 0;  ///< It is zero if there is no ModRM byte.
    int opcode = 0; ///< It includes kTwoByteMap. It is -1 for an opcode in another map or with VEX.
    std::uint8_t regField = 0; ///< This and `rmField` are the fields of ModRM, with their extensions by REX.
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
