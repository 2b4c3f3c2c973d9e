#include "gdbmi/base/processor/final_jump.h"

#include "gdbmi/base/processor/aarch64/layout.h"

namespace stopline::processor {

std::uint64_t finalJumpTarget(std::string_view code, std::uint64_t begin) {
    constexpr Instruction kNop = 0xd503201f;
    constexpr unsigned kOpcodeBits = 6;
    constexpr Instruction kBranchOpcode = 0b000101;
    while (lastInstructionOf(code) == kNop) {
        code.remove_suffix(sizeof(Instruction));
    }
    const Instruction last = lastInstructionOf(code);
    if (last >> (32 - kOpcodeBits) != kBranchOpcode) {
        return 0;
    }
    const std::int64_t words = std::int32_t(last << kOpcodeBits) >> kOpcodeBits;
    return begin + code.size() + std::uint64_t(words - 1) * sizeof(Instruction);
}

std::uint64_t finalBranchTarget(std::string_view code, std::uint64_t begin) {
    constexpr unsigned kBitsAbove = 8; // The distance has the bits 5 to 23.
    constexpr unsigned kBitsBelow = 5;
    const Instruction last = lastInstructionOf(code);
    const bool testsFlags = (last & 0xff000010) == 0x54000000;
    const bool testsZero = (last & 0x7e000000) == 0x34000000;
    if (!testsFlags && !testsZero) {
        return 0;
    }
    const std::int64_t words = std::int32_t(last << kBitsAbove) >> (kBitsAbove + kBitsBelow);
    return begin + code.size() + std::uint64_t(words - 1) * sizeof(Instruction);
}

} // namespace stopline::processor
