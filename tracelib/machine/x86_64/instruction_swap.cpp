#include "tracelib/machine/instruction_swap.h"

#include <algorithm>
#include <bit>
#include <cstring>

namespace stopline::machine {

namespace {

/// A processor fetches an aligned word either wholly before or wholly after a store.
constexpr std::intptr_t kFetchedBytes = sizeof(std::uint64_t);

/// A debugger can set a breakpoint at any moment, so the comparison and the store are one step.
bool swapInWord(std::intptr_t address, Code before, Code after) {
    const std::intptr_t offset = address % kFetchedBytes;
    auto* const word = std::bit_cast<std::uint64_t*>(address - offset);
    std::uint64_t expected = __atomic_load_n(word, __ATOMIC_SEQ_CST);
    std::uint64_t wanted = expected;
    std::memcpy(reinterpret_cast<char*>(&expected) + offset, before.data(), before.size());
    std::memcpy(reinterpret_cast<char*>(&wanted) + offset, after.data(), after.size());
    return __atomic_compare_exchange_n(word, &expected, wanted, false, __ATOMIC_SEQ_CST, __ATOMIC_SEQ_CST);
}

} // namespace

bool swapInstruction(std::intptr_t site, Code before, Code after, void (*synchronize)()) {
    constexpr std::uint8_t kJumpToItself[] = {0xeb, 0xfe};
    constexpr std::size_t kHead = sizeof kJumpToItself;
    auto* const code = std::bit_cast<std::uint8_t*>(site);
    const auto inFirstWord = static_cast<std::size_t>(kFetchedBytes - site % kFetchedBytes);
    if (before.size() <= inFirstWord) {
        return swapInWord(site, before, after);
    }
    // The threads wait at the head while the rest changes.
    if (inFirstWord < kHead || !std::equal(before.begin(), before.end(), code) ||
        !swapInWord(site, before.first(kHead), kJumpToItself)) {
        return false;
    }
    synchronize();
    std::ranges::copy(after.subspan(kHead), code + kHead);
    do { // a debugger would put the jump back when it removes a breakpoint here
        synchronize();
    } while (!swapInWord(site, kJumpToItself, after.first(kHead)));
    return true;
}

} // namespace stopline::machine
