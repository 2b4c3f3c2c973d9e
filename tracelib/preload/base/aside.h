// Addresses for the library's own mappings, which differ between a live rank and a replay. Among the
// program's mappings they would move its large heap blocks, and the libraries that are loaded later.
#pragma once

#include "tracelib/machine/machine.h"

#include <atomic>
#include <cstddef>
#include <cstdint>

extern "C" __attribute__((weak, visibility("default"))) void threadSanitizerInit() asm("__tsan_init");

namespace stopline::preload {

using machine::kAsideBegin, machine::kAsideBytes;
inline constinit std::atomic<std::uintptr_t> asideBytesUsed{0};

/// Returns a hint for mmap, far from the program's memory. The default size leaves room to grow.
inline void* asideAddress(std::size_t bytes = std::size_t{1} << 32) {
    constexpr std::size_t kUnit = std::size_t{1} << 16;
    if (&threadSanitizerInit != nullptr) {
        return nullptr; // it allows only some address ranges
    }
    return reinterpret_cast<void*>(kAsideBegin +
                                   asideBytesUsed.fetch_add((bytes / kUnit + 2) * kUnit) % kAsideBytes);
}

[[nodiscard]] inline bool liesAside(std::uintptr_t address) {
    return address - kAsideBegin < kAsideBytes && address - kAsideBegin < asideBytesUsed.load();
}

} // namespace stopline::preload
