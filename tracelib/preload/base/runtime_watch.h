// The interface of libstopline-checks.so, which follows the program's allocations and threads. It is a
// library of its own so that malloc stays untouched unless checks are on.
#pragma once

#include <atomic>
#include <cstdint>

namespace stopline::preload {

struct HeapBlock {
    std::intptr_t begin = 0; ///< It is 0 if the block is not known.
    std::intptr_t end = 0;
};

struct RuntimeWatch {
    /// Returns the live allocation that holds an address. With `watch`, its release calls onRelease.
    HeapBlock (*findBlock)(std::intptr_t address, bool watch);
    std::atomic<void (*)(HeapBlock block)> onRelease;
    std::atomic<void (*)()> onThread;
};
inline constexpr const char* kRuntimeWatchSymbol = "stopline_runtime_watch";

} // namespace stopline::preload
