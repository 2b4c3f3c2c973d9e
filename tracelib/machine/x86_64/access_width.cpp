#include "tracelib/machine/machine.h"

#include <algorithm>
#include <cstdint>
#include <initializer_list>

namespace stopline::machine {

/// For an opcode after 0F. `prefix` is 0, 0x66, 0xf3 or 0xf2, and `whole` the size of the registers.
static int vectorOperandBytes(std::uint8_t opcode, std::uint8_t prefix, int whole) {
    const auto among = [opcode](std::initializer_list<std::uint8_t> all) {
        return std::ranges::find(all, opcode) != all.end();
    };
    if (among({0x10, 0x11, 0x28, 0x29, 0x2b, 0x51, 0x58, 0x59, 0x5c, 0x5d, 0x5e, 0x5f})) {
        // Moves and arithmetic of reals.
        if (prefix == 0xf3) {
            return 4;
        }
        return prefix == 0xf2 ? 8 : whole;
    }
    if ((prefix == 0x66 && among({0x6f, 0x7f, 0xe7, 0xd4, 0xfa, 0xfb, 0xfe})) ||
        (prefix == 0xf3 && among({0x6f, 0x7f}))) {
        return whole; // of integers
    }
    const bool half = (prefix == 0x66 && opcode == 0xd6) || (prefix == 0xf3 && opcode == 0x7e) ||
                      (prefix < 0xf0 && among({0x12, 0x13, 0x16, 0x17}));
    return half ? 8 : 1;
}

AccessWidth accessWidth(const std::uint8_t* code) {
    constexpr std::uint8_t kPrefixes[] = {0, 0x66, 0xf3, 0xf2};
    if (code[0] == 0xc5) {
        return {vectorOperandBytes(code[2], kPrefixes[code[1] & 3], (code[1] & 4) != 0 ? 32 : 16), true};
    }
    if (code[0] == 0xc4) {
        const int whole = (code[2] & 4) != 0 ? 32 : 16;
        return {(code[1] & 0x1f) == 1 ? vectorOperandBytes(code[3], kPrefixes[code[2] & 3], whole) : 1, true};
    }
    if (code[0] == 0x62) {
        const bool plain = (code[1] & 7) == 1 && (code[3] & 0x17) == 0; // neither mask nor broadcast
        return {plain ? vectorOperandBytes(code[4], kPrefixes[code[2] & 3], 16 << (code[3] >> 5 & 3)) : 1,
                true};
    }
    const std::uint8_t prefix = code[0] == 0x66 || code[0] == 0xf3 || code[0] == 0xf2 ? *code++ : 0;
    const std::uint8_t rex = (code[0] & 0xf0) == 0x40 ? *code++ : 0;
    if (code[0] == 0x0f) {
        const bool integer = code[1] >= 0x90 && code[1] <= 0xc1; // setcc, imul, movzx, xadd and others
        return {integer ? 1 : vectorOperandBytes(code[1], prefix, 16), !integer};
    }
    const bool moves = code[0] == 0x89 || code[0] == 0x8b || code[0] == 0xc7;
    if (!moves) {
        return {1, false};
    }
    if ((rex & 8) != 0) {
        return {8, false};
    }
    return {prefix == 0x66 ? 2 : 4, false};
}

} // namespace stopline::machine
