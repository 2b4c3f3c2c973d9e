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

} // namespace stopline::processor
