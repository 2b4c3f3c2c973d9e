// What the agent (A) and the library (L) exchange to save a checkpoint as an image.
#pragma once

#include <atomic>
#include <cstdint>

namespace stopline::trace {

/// A restored process goes on with a call of `entry`, whose argument is the index of its checkpoint slot.
struct ImageEntry {
    std::uint64_t entry = 0;
    std::uint64_t stack = 0; ///< This is the end of free memory for that call.
    std::uint64_t threadPointer = 0;
    std::uint64_t control = 0; ///< This is where the process expects its DataControl.
    std::uint64_t programBreak = 0;
};

struct ImageControl {
    std::uint32_t wanted; // A: 1 means that the fork does not replay, but sleeps while its memory is read.
    std::atomic<std::uint32_t> ready; // L: A futex word.
    ImageEntry entry;                 // L: It is written before `ready`.
};

} // namespace stopline::trace
