// The facts of the processor and its calling convention. A subfolder such as x86_64 defines them.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

namespace stopline::processor {

using Word = std::uint64_t;

extern const Word kRedZone;     ///< bytes below the stack pointer that a function may use
extern const Word kFrameRecord; ///< bytes between a frame pointer and the caller's stack pointer
extern const Word kLongestInstruction;
extern const Word kDebugRegisters;
extern const std::string_view kBreakpoint; ///< the instruction
extern const Word kTrapDistance;           ///< from that instruction to the pc after its trap
/// Expressions for gdb. The first two hold at the entry of a function; see also machine::CodePlace::link.
extern const char *const kReturnAddress, *const kLink, *const kThreadPointer;
/// The seeker has been ported. Otherwise a port leaves out whatever only the seeker uses.
extern const bool kHasSeeker;

/// DWARF's numbers of registers. The general ones start at 0. The argument and the result are integers.
extern const unsigned kSp, kFramePointer, kFirstArgument, kResult, kGeneralCount, kFirstVector, kVectorCount;

/// `code` starts with a prologue that sets up a frame pointer.
[[nodiscard]] bool setsFramePointer(std::string_view code);
/// `code` ends at address `end`. The address of its last instruction if that calls `function`, or else 0.
[[nodiscard]] Word directCall(std::string_view code, Word end, Word function);
/// Likewise, the slot of the global offset table through which that instruction calls.
[[nodiscard]] Word importSlot(std::string_view code, Word end,
                              const std::function<std::string(Word address, Word size)>& read);

} // namespace stopline::processor
