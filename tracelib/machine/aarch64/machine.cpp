#ifdef __aarch64__ // the linter reads this file on other processors too

#include "tracelib/machine/machine.h"

#include <elf.h>
#include <ucontext.h>

// clang-format off
#define STOPLINE_SYSTEM_CALL_STUB(NAME, RETURN) \
    asm(".pushsection .text\n"                  \
        ".balign 4\n"                           \
        ".globl " #NAME ", " #RETURN "\n"       \
        ".hidden " #NAME ", " #RETURN "\n"      \
        ".type " #NAME ", %function\n"          \
        #NAME ":\n"                             \
        ".cfi_startproc\n"                      \
        "mov x8, x0\n"                          \
        "mov x0, x1\n"                          \
        "mov x1, x2\n"                          \
        "mov x2, x3\n"                          \
        "mov x3, x4\n"                          \
        "mov x4, x5\n"                          \
        "mov x5, x6\n"                          \
        "svc 0\n"                               \
        #RETURN ":\n"                           \
        "ret\n"                                 \
        ".cfi_endproc\n"                        \
        ".size " #NAME ", . - " #NAME "\n"      \
        ".popsection")
STOPLINE_SYSTEM_CALL_STUB(stoplineSystemCall, stoplineSystemCallReturn);
STOPLINE_SYSTEM_CALL_STUB(stoplineUnfilteredCall, stoplineUnfilteredReturn);
asm(".pushsection .text\n"
    ".balign 4\n"
    ".globl stoplineSignalReturn, stoplineReturnTrap\n"
    ".hidden stoplineSignalReturn, stoplineReturnTrap\n"
    "stoplineReturnTrap: brk 0\n"
    "stoplineSignalReturn: mov x8, 139\n" // rt_sigreturn
    "svc 0\n"
    ".popsection");
// clang-format on

/// Since glibc 2.35: the place in each thread's storage to which the kernel writes its processor.
extern "C" __attribute__((weak, visibility("default"))) const std::ptrdiff_t rseqOffset asm("__rseq_offset");

namespace stopline::machine {

/// The eight argument registers and the stack pointer, as stubs.inc notes them.
__thread std::intptr_t notedRegisters[9] asm("stoplineNotedRegisters")
    __attribute__((tls_model("initial-exec")));

static mcontext_t& registersOf(const void* context) {
    return static_cast<ucontext_t*>(const_cast<void*>(context))->uc_mcontext;
}

constexpr int kLinkRegister = 30;

/// The vDSO reads the same counter behind the same barrier, and the kernel knows the errata of each core.
bool followsCycleCounter(std::string_view) {
    return false;
}

/// The control register, and above it the status register.
std::uint64_t floatState() {
    std::uint64_t control = 0;
    std::uint64_t status = 0;
    asm volatile("mrs %0, fpcr; mrs %1, fpsr" : "=r"(control), "=r"(status));
    return control | status << 32U;
}

void setFloatState(std::uint64_t state) {
    asm volatile("msr fpcr, %0; msr fpsr, %1" : : "r"(state & UINT32_MAX), "r"(state >> 32U));
}

void setThreadPointer(void* storage) {
    constexpr long kRseqBytes = 32;
    constexpr long kUnregister = 1;
    constexpr long kRseqSignature = 0xd428bc00;
    if (&rseqOffset != nullptr) {
        stoplineSystemCall(SYS_rseq, reinterpret_cast<long>(__builtin_thread_pointer()) + rseqOffset,
                           kRseqBytes, kUnregister, kRseqSignature);
    }
    asm volatile("msr tpidr_el0, %0" : : "r"(storage) : "memory");
}

std::intptr_t notedArgument(unsigned number) {
    constexpr unsigned kRegisters = 8;
    const auto* stack = reinterpret_cast<const std::intptr_t*>(notedRegisters[kRegisters]);
    return number < kRegisters ? notedRegisters[number] : stack[number - kRegisters];
}

CodePlace placeOf(const void* context) {
    const mcontext_t& all = registersOf(context);
    return {std::intptr_t(all.pc), std::intptr_t(all.sp), std::intptr_t(all.regs[kLinkRegister])};
}

void setPlace(void* context, CodePlace place) {
    mcontext_t& all = registersOf(context);
    all.pc = std::uint64_t(place.instruction);
    all.sp = std::uint64_t(place.stack);
    all.regs[kLinkRegister] = std::uint64_t(place.link);
}

CodePlace callOfLeaf(CodePlace place) {
    return {place.link - 1, place.stack, place.link};
}

/// The trap has left the thread at the instruction.
std::intptr_t rewindBreakpoint(void* context) {
    return placeOf(context).instruction;
}

SystemCallArguments systemCallArguments(const void* context) {
    const auto& all = registersOf(context).regs;
    return {long(all[0]), long(all[1]), long(all[2]), long(all[3]), long(all[4]), long(all[5])};
}

void setSystemCallResult(void* context, long result) {
    registersOf(context).regs[0] = std::uint64_t(result);
}

bool storesAddress(std::uint32_t relocationType) {
    return relocationType == R_AARCH64_GLOB_DAT || relocationType == R_AARCH64_JUMP_SLOT ||
           relocationType == R_AARCH64_ABS64;
}

} // namespace stopline::machine

#endif
