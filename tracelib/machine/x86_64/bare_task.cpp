#include "tracelib/machine/bare_task.h"

#include "tracelib/machine/machine.h"

#include <sys/syscall.h>

namespace stopline::machine {

// The stub has no frame, so the new task returns from it to the address on top of its own stack.
long startBareTask(long flags, std::span<std::uintptr_t> stack, void (*entry)()) {
    std::uintptr_t* top = &stack[stack.size() - 2];
    constexpr std::uintptr_t kStackAlignment = 16;
    if (reinterpret_cast<std::uintptr_t>(top) % kStackAlignment != 0) {
        --top;
    }
    top[0] = reinterpret_cast<std::uintptr_t>(entry);
    top[1] = 0;
    return stoplineSystemCall(SYS_clone, flags, reinterpret_cast<long>(top));
}

} // namespace stopline::machine
