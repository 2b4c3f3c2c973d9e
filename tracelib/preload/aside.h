// Addresses for memory that only a replay maps. Among the program's own mappings it would move the libraries
// that are loaded later, and with them their call sites.
#pragma once

#include <atomic>
#include <cstdint>

namespace stopline::preload {

/// A hint for mmap, far from the program's memory and with 4 GiB of room to grow.
inline void* asideAddress() {
    constexpr std::uintptr_t kFirst = 0x3000'0000'0000;
    constexpr std::uintptr_t kSlots = 1024;
    static std::atomic<std::uintptr_t> used{0};
    return reinterpret_cast<void*>(kFirst + (used.fetch_add(1, std::memory_order_relaxed) % kSlots << 32U));
}

} // namespace stopline::preload
