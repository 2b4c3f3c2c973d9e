// The facts of the processor and its calling convention. A subfolder such as x86_64 defines them.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

namespace stopline::processor {

using Word = std::uint64_t;

extern const Word kRedZone; ///< A function may use this many bytes below the stack pointer.
/// This many bytes lie between a frame pointer and the caller's stack pointer.
extern const Word kFrameRecord;
extern const Word kLongestInstruction;
extern const Word kDebugRegisters;
extern const std::string_view kBreakpoint; ///< These are the bytes of the breakpoint instruction.
extern const Word kTrapDistance; ///< This is the distance from that instruction to the pc after its trap.
/// Expressions for gdb. The first two hold at the entry of a function; see also machine::CodePlace::link.
extern const char *const kReturnAddress, *const kLink, *const kThreadPointer;
/// True if the seeker has been ported to this processor. Otherwise the port leaves out the code that only the
/// seeker uses.
extern const bool kHasSeeker;

/// DWARF's numbers of registers. The general ones start at 0. The argument and the result are integers.
extern const unsigned kSp, kFramePointer, kFirstArgument, kResult, kGeneralCount, kFirstVector, kVectorCount;

/// Returns true if `code` starts with a prologue that sets up a frame pointer.
[[nodiscard]] bool setsFramePointer(std::string_view code);
/// Returns the address of the last instruction of `code` if it calls `function`, and otherwise 0. `code` ends
/// at the address `end`.
[[nodiscard]] Word directCall(std::string_view code, Word end, Word function);
/// Returns the slot of the global offset table through which the last instruction of `code` calls, or 0.
/// `code` ends at the address `end`.
[[nodiscard]] Word importSlot(std::string_view code, Word end,
                              const std::function<std::string(Word address, Word size)>& read);

} // namespace stopline::processor
