#include "replay/debugger/rewind/same_state.h"

#include "gdbmi/base/processor/restoration.h"

#include <algorithm>
#include <cstring>

namespace stopline::replay {

namespace {

/// Unused slots differ between processes, but they seldom hold a small number in both.
bool hasOtherCount(const seek::Cell& frame, const seek::Cell& other) {
    constexpr std::uint32_t kLargestCount = 1U << 24;
    const std::size_t size = std::min(frame.bytes.size(), other.bytes.size());
    for (std::size_t at = processor::kRedZone; at + sizeof(std::uint32_t) <= size;
         at += sizeof(std::uint32_t)) {
        std::uint32_t first = 0;
        std::uint32_t second = 0;
        std::memcpy(&first, &frame.bytes[at], sizeof first);
        std::memcpy(&second, &other.bytes[at], sizeof second);
        if (first != second && std::max(first, second) <= kLargestCount) {
            return true;
        }
    }
    return false;
}

} // namespace

bool isSameState(const seek::StopState& one, const seek::StopState& other) {
    if (!one.isKnown() || !other.isKnown()) {
        return false;
    }
    std::vector<std::uint64_t> registers = one.registers;
    registers.at(processor::kFlagsOfSystemCall) = other.registers.at(processor::kFlagsOfSystemCall);
    const auto isSameOrShared = [&frame = one.frame](const seek::Cell& first, const seek::Cell& second) {
        return first.bytes == second.bytes || first.address - frame.address >= frame.bytes.size();
    };
    return registers == other.registers && !hasOtherCount(one.frame, other.frame) &&
           std::ranges::equal(one.variables, other.variables, isSameOrShared) &&
           std::ranges::equal(one.counters, other.counters, {}, &seek::Cell::bytes, &seek::Cell::bytes);
}

} // namespace stopline::replay
