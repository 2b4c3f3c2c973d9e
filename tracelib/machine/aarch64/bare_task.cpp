#include "tracelib/machine/bare_task.h"

#include "tracelib/machine/machine.h"

#include <sys/syscall.h>

// Both tasks return from the system call's stub to this code. The new one finds `entry` in x9.
// clang-format off
asm(".pushsection .text\n"
    ".balign 4\n"
    ".globl stoplineCloneTask\n"
    ".hidden stoplineCloneTask\n"
    "stoplineCloneTask:\n"
    "stp x29, x30, [sp, -16]!\n"
    "mov x9, x3\n"
    "mov x3, 0\n"
    "mov x4, 0\n"
    "mov x5, 0\n"
    "bl stoplineSystemCall\n"
    "cbz x0, 1f\n"
    "ldp x29, x30, [sp], 16\n"
    "ret\n"
    "1: mov x29, 0\n"
    "blr x9\n"
    ".popsection");
// clang-format on

extern "C" __attribute__((visibility("hidden"))) long
stoplineCloneTask(long number, long flags, std::uintptr_t stack, void (*entry)());

namespace stopline::machine {

long startBareTask(long flags, std::span<std::uintptr_t> stack, void (*entry)()) {
    constexpr std::uintptr_t kStackAlignment = 16;
    const auto top = reinterpret_cast<std::uintptr_t>(stack.data() + stack.size());
    return stoplineCloneTask(SYS_clone, flags, top / kStackAlignment * kStackAlignment, entry);
}

} // namespace stopline::machine
