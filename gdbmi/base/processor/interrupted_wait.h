// Tells whether a signal has stopped a thread while it waited in the kernel.
#pragma once

#include <cstdint>

namespace stopline::processor {

/// This is an expression for gdb. Pass its value to showsInterruptedWait().
extern const char* const kSignOfWait;
/// Returns true if the thread has waited in a system call, which the kernel repeats when the thread goes on.
[[nodiscard]] bool showsInterruptedWait(std::uint64_t sign);

} // namespace stopline::processor
