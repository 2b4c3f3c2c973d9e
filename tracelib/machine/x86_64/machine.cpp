#include "tracelib/machine/machine.h"

#include <asm/prctl.h>
#include <cpuid.h>
#include <elf.h>
#include <sys/syscall.h>
#include <ucontext.h>

// clang-format off
#define STOPLINE_SYSTEM_CALL_STUB(NAME, RETURN) \
    asm(".pushsection .text\n"                  \
        ".globl " #NAME ", " #RETURN "\n"       \
        ".hidden " #NAME ", " #RETURN "\n"      \
        ".type " #NAME ", @function\n"          \
        #NAME ":\n"                             \
        ".cfi_startproc\n"                      \
        "movq %rdi, %rax\n"                     \
        "movq %rsi, %rdi\n"                     \
        "movq %rdx, %rsi\n"                     \
        "movq %rcx, %rdx\n"                     \
        "movq %r8, %r10\n"                      \
        "movq %r9, %r8\n"                       \
        "movq 8(%rsp), %r9\n"                   \
        "syscall\n"                             \
        #RETURN ":\n"                           \
        "ret\n"                                 \
        ".cfi_endproc\n"                        \
        ".size " #NAME ", . - " #NAME "\n"      \
        ".popsection")
STOPLINE_SYSTEM_CALL_STUB(stoplineSystemCall, stoplineSystemCallReturn);
STOPLINE_SYSTEM_CALL_STUB(stoplineUnfilteredCall, stoplineUnfilteredReturn);
asm(".pushsection .text\n"
    ".globl stoplineSignalReturn, stoplineReturnTrap\n"
    ".hidden stoplineSignalReturn, stoplineReturnTrap\n"
    "stoplineReturnTrap: int3\n"
    "ud2\n"
    "stoplineSignalReturn: movl $15, %eax\n" // rt_sigreturn
    "syscall\n"
    ".popsection");
// clang-format on

/// Since glibc 2.35: the place in each thread's storage to which the kernel writes its processor.
extern "C" __attribute__((weak, visibility("default"))) const std::ptrdiff_t rseqOffset asm("__rseq_offset");

namespace stopline::machine {

/// The six argument registers and the stack pointer, as stubs.inc notes them.
__thread std::intptr_t notedRegisters[7] asm("stoplineNotedRegisters")
    __attribute__((tls_model("initial-exec")));

static greg_t* registersOf(const void* context) {
    return static_cast<ucontext_t*>(const_cast<void*>(context))->uc_mcontext.gregs;
}

/// The clocks of virtual machines are the counter with a scale and an offset from the host.
bool followsCycleCounter(std::string_view clockSource) {
    constexpr unsigned kInvariantCounter = 1U << 8;
    unsigned unused = 0;
    unsigned features = 0;
    return clockSource == "tsc\n" ||
           ((clockSource == "kvm-clock\n" || clockSource == "hyperv_clocksource_tsc_page\n") &&
            __get_cpuid(0x80000007, &unused, &unused, &unused, &features) != 0 &&
            (features & kInvariantCounter) != 0);
}

/// SSE's register, and above it the control and status words of the x87 unit.
std::uint64_t floatState() {
    std::uint16_t control = 0;
    std::uint16_t status = 0;
    asm volatile("fnstcw %0; fnstsw %1" : "=m"(control), "=m"(status));
    return __builtin_ia32_stmxcsr() | std::uint64_t{control} << 32U | std::uint64_t{status} << 48U;
}

void setFloatState(std::uint64_t state) {
    constexpr std::uint32_t kExceptionFlags = 0x3f;
    struct {
        std::uint32_t control, status, rest[5];
    } unit{};
    asm volatile("fnstenv %0" : "=m"(unit));
    unit.control = static_cast<std::uint16_t>(state >> 32U);
    unit.status =
        (unit.status & ~kExceptionFlags) | (static_cast<std::uint32_t>(state >> 48U) & kExceptionFlags);
    asm volatile("fldenv %0" : : "m"(unit));
    __builtin_ia32_ldmxcsr(static_cast<unsigned>(state));
}

void setThreadPointer(void* storage) {
    constexpr long kRseqCall = 334;
    constexpr long kRseqBytes = 32;
    constexpr long kUnregister = 1;
    constexpr long kRseqSignature = 0x53053053;
    if (&rseqOffset != nullptr) {
        stoplineSystemCall(kRseqCall, reinterpret_cast<long>(__builtin_thread_pointer()) + rseqOffset,
                           kRseqBytes, kUnregister, kRseqSignature);
    }
    stoplineSystemCall(SYS_arch_prctl, ARCH_SET_FS, reinterpret_cast<long>(storage));
}

std::intptr_t notedArgument(unsigned number) {
    constexpr unsigned kRegisters = 6;
    const auto* stack = reinterpret_cast<const std::intptr_t*>(notedRegisters[kRegisters]);
    return number < kRegisters ? notedRegisters[number] : stack[1 + number - kRegisters];
}

CodePlace placeOf(const void* context) {
    return {registersOf(context)[REG_RIP], registersOf(context)[REG_RSP]};
}

void setPlace(void* context, CodePlace place) {
    registersOf(context)[REG_RIP] = place.instruction;
    registersOf(context)[REG_RSP] = place.stack;
}

CodePlace callOfLeaf(CodePlace place) {
    return {returnAddressAt(place.stack) - 1, place.stack + 8};
}

std::intptr_t rewindBreakpoint(void* context) {
    return --registersOf(context)[REG_RIP];
}

void setSingleStep(void* context, bool on) {
    constexpr greg_t kTrapFlag = 0x100;
    greg_t& flags = registersOf(context)[REG_EFL];
    flags = on ? flags | kTrapFlag : flags & ~kTrapFlag;
}

Fault faultOf(const void* context) {
    constexpr greg_t kStore = 2;
    constexpr greg_t kFetch = 16;
    const greg_t error = registersOf(context)[REG_ERR];
    if ((error & kFetch) != 0) {
        return Fault::Fetch;
    }
    return (error & kStore) != 0 ? Fault::Store : Fault::Load;
}

SystemCallArguments systemCallArguments(const void* context) {
    const greg_t* all = registersOf(context);
    return {all[REG_RDI], all[REG_RSI], all[REG_RDX], all[REG_R10], all[REG_R8], all[REG_R9]};
}

void setSystemCallResult(void* context, long result) {
    registersOf(context)[REG_RAX] = result;
}

bool storesAddress(std::uint32_t relocationType) {
    return relocationType == R_X86_64_GLOB_DAT || relocationType == R_X86_64_JUMP_SLOT ||
           relocationType == R_X86_64_64;
}

} // namespace stopline::machine
