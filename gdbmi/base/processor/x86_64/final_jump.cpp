#include "gdbmi/base/processor/final_jump.h"

#include <cstring>

namespace stopline::processor {

namespace {

bool beginsPadding(std::string_view code) {
    while (code.starts_with('\x66') || code.starts_with('\x2e')) {
        code.remove_prefix(1);
    }
    return code.starts_with('\x90') || code.starts_with("\x0f\x1f");
}

} // namespace

std::uint64_t finalJumpTarget(std::string_view code, std::uint64_t begin) {
    constexpr std::size_t kMostPadding = 15;
    constexpr std::size_t kShortJumpBytes = 2;
    constexpr std::size_t kLongJumpBytes = 5;
    for (std::size_t end = code.size(); end >= kShortJumpBytes && code.size() - end <= kMostPadding; --end) {
        if (end != code.size() && !beginsPadding(code.substr(end))) {
            continue;
        }
        if (end >= kLongJumpBytes && code[end - kLongJumpBytes] == '\xe9') {
            std::int32_t distance = 0;
            std::memcpy(&distance, &code[end - sizeof distance], sizeof distance);
            return begin + end + std::uint64_t(std::int64_t{distance});
        }
        if (code[end - kShortJumpBytes] == '\xeb') {
            return begin + end + std::uint64_t(std::int64_t{std::int8_t(code[end - 1])});
        }
    }
    return 0;
}

std::uint64_t finalBranchTarget(std::string_view code, std::uint64_t begin) {
    constexpr std::size_t kShortBytes = 2;
    constexpr std::size_t kLongBytes = 6;
    const std::size_t end = code.size();
    const auto opcodeAt = [code](std::size_t at) { return std::uint8_t(code[at]) & 0xf0; };
    if (end >= kLongBytes && code[end - kLongBytes] == '\x0f' && opcodeAt(end - kLongBytes + 1) == 0x80) {
        std::int32_t distance = 0;
        std::memcpy(&distance, &code[end - sizeof distance], sizeof distance);
        return begin + end + std::uint64_t(std::int64_t{distance});
    }
    if (end >= kShortBytes && opcodeAt(end - kShortBytes) == 0x70) {
        return begin + end + std::uint64_t(std::int64_t{std::int8_t(code[end - 1])});
    }
    return 0;
}

} // namespace stopline::processor
