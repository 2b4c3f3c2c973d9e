// libc's clone() would make its system call where the filter of a past process refuses it.
#pragma once

#include <cstdint>
#include <span>

namespace stopline::machine {

/// Makes the system call clone through stoplineSystemCall(). The new task runs `entry`, which must not
/// return.
long startBareTask(long flags, std::span<std::uintptr_t> stack, void (*entry)());

} // namespace stopline::machine
