#include "tracelib/preload/base/unset_fill.h"

#include "tracelib/machine/stack_fill.h"

#include <algorithm>
#include <cstring>

// NOLINTNEXTLINE(bugprone-reserved-identifier): the linker defines them
extern "C" __attribute__((visibility("hidden"))) const char __ehdr_start[], __etext[];

namespace stopline::preload {

constinit UnsetFill unsetFill{};

void UnsetFill::divertReturn() {
    machine::fillStackAfterReturn(__ehdr_start, __etext, m_nextBytes.exchange(kCallStackBytes), m_value);
}

bool UnsetFill::shows(std::span<const std::byte> data) const {
    constexpr std::size_t kShortBytes = 256; // longer data can have two such bytes by chance
    const std::uint8_t run[] = {m_value, m_value, m_value};
    return m_value != 0 && !data.empty() &&
           memmem(data.data(), data.size(), run, data.size() <= kShortBytes ? 2 : 3) != nullptr;
}

bool UnsetFill::explains(std::span<const std::byte> data, std::span<const std::byte> live) const {
    if (live.empty()) {
        return shows(data);
    }
    const auto isEqualOrFilled = [this](std::byte now, std::byte then) {
        return now == then || now == std::byte{m_value};
    };
    return m_value != 0 && std::ranges::equal(data, live, isEqualOrFilled);
}

const void* programsStack() {
    return machine::stackAfterReturn(__ehdr_start, __etext);
}

void* UnsetFill::block(void* memory, std::size_t from) const {
    constexpr std::size_t kMapped = 2; // such a block is new memory, which filling would only commit
    const std::size_t header = memory != nullptr ? static_cast<const std::size_t*>(memory)[-1] : kMapped;
    if (const std::size_t usable = (header & ~std::size_t{7}) - sizeof header;
        (header & kMapped) == 0 && usable > from) {
        std::memset(static_cast<char*>(memory) + from, m_value, usable - from);
    }
    return memory;
}

} // namespace stopline::preload
