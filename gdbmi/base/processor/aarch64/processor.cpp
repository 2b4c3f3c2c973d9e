#include "gdbmi/base/processor/processor.h"

#include "gdbmi/base/processor/aarch64/layout.h"
#include "gdbmi/base/processor/interrupted_wait.h"

namespace stopline::processor {

// Every core has at least two watchpoints, and those of servers and laptops have four.
const Word kRedZone = 0, kLongestInstruction = sizeof(Instruction), kDebugRegisters = 4, kTrapDistance = 0;
const std::string_view kBreakpoint{"\0\0\x20\xd4", sizeof(Instruction)};
const char *const kReturnAddress = "(unsigned long)$x30", *const kLink = "$x30",
                  *const kThreadPointer = "(unsigned long)$tpidr";
const char* const kSignOfWait = "*(unsigned int*)$pc";
const bool kHasSeeker = false;
const unsigned kSp = 31, kFramePointer = 29, kResult = 0;

namespace {

Word signExtended(Word value, unsigned bits) {
    const Word sign = Word{1} << (bits - 1);
    return (value % (2 * sign) ^ sign) - sign;
}

/// The slot that a stub of the procedure linkage table reads with `adrp x16` and `ldr x17`, or else 0.
Word slotOfStub(std::string_view stub, Word address) {
    constexpr Instruction kLandingPad = 0xd503245f; // bti c
    constexpr unsigned kPageBits = 12;
    const std::size_t first = instructionAt(stub, 0) == kLandingPad ? sizeof(Instruction) : 0;
    const Instruction page = instructionAt(stub, first);
    const Instruction load = instructionAt(stub, first + sizeof(Instruction));
    if ((page & 0x9f00001f) != 0x90000010 || (load & 0xffc003ff) != 0xf9400211) {
        return 0;
    }
    const Word pages = signExtended((page >> 5 & 0x7ffff) << 2 | (page >> 29 & 3), 21);
    return (((address + first) >> kPageBits) + pages) * (Word{1} << kPageBits) +
           (load >> 10 & 0xfff) * sizeof(Word);
}

} // namespace

// A call of -fno-plt goes through a register, and is not recognised.
Word importSlot(std::string_view code, Word end, const std::function<std::string(Word, Word)>& read) {
    const Instruction call = lastInstructionOf(code);
    if (end % sizeof call != 0 || !isDirectCall(call)) {
        return 0;
    }
    const Word target = end - sizeof call + signExtended(call, 26) * sizeof call;
    return slotOfStub(read(target, 3 * sizeof call), target);
}

/// The kernel has already moved the pc back to the system call when a tracer sees the signal.
bool showsInterruptedWait(Word sign) {
    constexpr Word kSupervisorCall = 0xd4000001;
    return sign == kSupervisorCall;
}

} // namespace stopline::processor
