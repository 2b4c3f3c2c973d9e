#include "replay/seeker/flow/x86_64/evex_forms.h"

#include <algorithm>

namespace stopline::flow {

namespace {

constexpr std::uint64_t kWidestBytes = 64;
// In the last byte of the prefix.
constexpr int kLengthShift = 5;
constexpr int kLengthBits = 3 << kLengthShift;
constexpr int kMaskBits = 7;
constexpr int kBroadcastBit = 0x10;

} // namespace

std::string widened(std::string_view code) {
    constexpr int kWidest = 2 << kLengthShift;
    if (code.size() < 6 || code[0] != 0x62 || (code[3] & kBroadcastBit) != 0 ||
        (code[3] & kLengthBits) >= kWidest) {
        return {};
    }
    std::string wide(code);
    wide[3] = char((wide[3] & ~kLengthBits) | kWidest);
    // Without a mask, extracting or inserting two lanes of 8 bytes is the same as four of 4 bytes.
    if (const int opcode = std::uint8_t(code[4]) & ~0x21;
        (code[1] & 7) == 3 && opcode == 0x18 && (code[3] & kMaskBits) == 0) {
        wide[2] = char(wide[2] & 0x7f);
    }
    return wide;
}

bool narrow(Instruction& instruction, std::string_view code) {
    constexpr std::string_view kMovers[] = {"valign",  "vextract", "vinsert", "vunpck",      "vpunpck",
                                            "vpermt2", "vpermi2",  "vblendm", "vpbroadcast", "vbroadcasts"};
    if (std::ranges::none_of(kMovers, [&](auto one) { return instruction.name.starts_with(one); })) {
        return false;
    }
    const std::int64_t bytes = 16 << ((code[3] & kLengthBits) >> kLengthShift);
    const bool scalesDisplacement = std::uint8_t(code[5]) >> 6 == 1; // by the size of the operand
    for (Argument& one : instruction.arguments) {
        if (one.size == kWidestBytes) {
            one.size = std::uint64_t(bytes);
            if (one.kind == Argument::Kind::Memory && scalesDisplacement) {
                one.constant = std::uint64_t(std::int64_t(one.constant) / std::int64_t(kWidestBytes) * bytes);
            }
        }
    }
    return true;
}

} // namespace stopline::flow
