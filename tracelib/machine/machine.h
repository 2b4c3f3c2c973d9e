// Everything in tracelib that depends on the processor. A port is a folder beside x86_64 with:
// - inlines.h, which defines the constants and the inline functions. If the kernel lacks old system calls
//   such as SYS_open, it also gives them unused numbers: common code only compares numbers with them;
// - stubs.inc, with the assembler macros that define entry points;
// - sources that define the rest.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

extern "C" {
/// Two stubs that make a system call, and the addresses after their instructions. A seccomp filter knows a
/// caller only by that address, so each exemption needs its own stub. They return -errno and leave errno
/// alone.
long stoplineSystemCall(long number, long a = 0, long b = 0, long c = 0, long d = 0, long e = 0, long f = 0);
long stoplineUnfilteredCall(long number, long a = 0, long b = 0, long c = 0, long d = 0, long e = 0,
                            long f = 0);
extern const char stoplineSystemCallReturn[];
extern const char stoplineUnfilteredReturn[];
/// The restorer of a signal handler.
void stoplineSignalReturn();
/// A breakpoint instruction, to which a call of the debugger can return.
void stoplineReturnTrap();
}

namespace stopline::machine {

/// The low bits of an address up to this size are the same in every run, with every kernel.
inline constexpr std::uint64_t kSmallestPageBytes = 4096;
/// Returns the kernel's page size, from kSmallestPageBytes to kLargestPageBytes. It is a constant if those
/// are equal.
inline std::uint64_t pageBytes();

/// Raises SIGTRAP. The thread can go on after it.
inline void trap();
inline std::uint64_t readCycleCounter();
/// Returns true if the kernel's clock source with this name is the cycle counter, running at one rate.
bool followsCycleCounter(std::string_view clockSource);
/// Returns the rounding mode and the exception flags of the thread.
std::uint64_t floatState();
void setFloatState(std::uint64_t state);
/// Gives the calling thread the thread-local storage of another one.
void setThreadPointer(void* storage);

// A frame address leads to the function's return address. The function's variables can lie below or above it,
// but they end at STOPLINE_FRAME_TOP(), and the caller's lie above that.

/// Returns where the function with this frame address keeps its return address.
inline std::intptr_t returnSlotOf(const void* frame) {
    return reinterpret_cast<std::intptr_t>(frame) + std::intptr_t{sizeof(void*)};
}
/// Does the same for any function, from its caller's stack pointer and its own frame pointer. The result is
/// wrong if the processor needs a frame pointer for it, and the function keeps none.
inline std::intptr_t returnSlotOf(std::intptr_t callerStackPointer, std::intptr_t framePointer);
/// Returns the return address in a slot, without the signature that it may have in memory.
inline std::intptr_t returnAddressAt(std::intptr_t slot);
/// Returns an argument, counted from 0, of the thread's last call of a STOPLINE_TRAMPOLINE that notes them.
std::intptr_t notedArgument(unsigned number);

// These take the context that a signal handler gets.
struct CodePlace {
    std::intptr_t instruction;
    std::intptr_t stack;
    /// This is the register that takes a return address, unless kCallsPushReturnAddress.
    std::intptr_t link = 0;
};
CodePlace placeOf(const void* context);
void setPlace(void* context, CodePlace place);
/// Returns a place inside the call that has led to a function without a frame. It may read the stack.
CodePlace callOfLeaf(CodePlace place);
/// Call it after SIGTRAP. It moves back to the breakpoint instruction, and returns its address.
std::intptr_t rewindBreakpoint(void* context);
/// This function, faultOf() and accessWidth() need kStepsInHandlers.
void setSingleStep(void* context, bool on);
enum class Fault : std::uint8_t { Load, Store, Fetch };
Fault faultOf(const void* context);
using SystemCallArguments = std::array<long, 6>;
SystemCallArguments systemCallArguments(const void* context);
void setSystemCallResult(void* context, long result);

/// Returns true for the ELF relocation types that store a symbol's address.
bool storesAddress(std::uint32_t relocationType);

/// The size of an instruction's memory operand. A fault names only the first byte.
struct AccessWidth {
    int bytes = 1; ///< The size is never too large. It is 1 for an instruction that is not known here.
    bool vector = false;

    friend bool operator==(const AccessWidth&, const AccessWidth&) = default;
};
/// Reads no byte beyond the instruction.
AccessWidth accessWidth(const std::uint8_t* code);

/// Computes XXH3 with wider vectors than every processor has. It needs hasWideHash().
[[nodiscard]] std::uint64_t wideHash(const void* bytes, std::size_t size);
inline bool hasWideHash();

} // namespace stopline::machine

#if defined(__x86_64__)
#include "tracelib/machine/x86_64/inlines.h"
#elif defined(__aarch64__)
#include "tracelib/machine/aarch64/inlines.h"
#endif
