#include "gdbmi/base/processor/processor.h"

#include "gdbmi/base/processor/interrupted_wait.h"

#include <cstring>

namespace stopline::processor {

const Word kRedZone = 128, kFrameRecord = 16, kLongestInstruction = 15, kDebugRegisters = 4,
           kTrapDistance = 1;
const std::string_view kBreakpoint = "\xcc";
const char *const kReturnAddress = "*(unsigned long*)$sp", *const kLink = "0",
                  *const kThreadPointer = "$fs_base";
const char* const kSignOfWait = "$rax";
const bool kHasSeeker = true;
// The order is rax, rdx, rcx, rbx, rsi, rdi, rbp, rsp, r8 to r15, rip, xmm0 to xmm15.
const unsigned kSp = 7, kFramePointer = 6, kFirstArgument = 5, kResult = 0, kGeneralCount = 16,
               kFirstVector = 17, kVectorCount = 16;

namespace {

/// The target of the last instruction of `code` if that is `opcode` with a 32-bit distance, or else 0.
Word relativeTarget(std::string_view code, Word end, std::string_view opcode) {
    std::int32_t distance = 0;
    if (code.size() < sizeof distance || !code.substr(0, code.size() - sizeof distance).ends_with(opcode)) {
        return 0;
    }
    std::memcpy(&distance, &code[code.size() - sizeof distance], sizeof distance);
    return end + Word(std::int64_t{distance});
}

} // namespace

bool showsInterruptedWait(Word sign) {
    // These errors range from ERESTARTSYS to ERESTART_RESTARTBLOCK. Only a tracer sees them.
    constexpr Word kFirstRestart = 512;
    constexpr Word kLastRestart = 516;
    return -sign >= kFirstRestart && -sign <= kLastRestart;
}

bool setsFramePointer(std::string_view code) {
    return code.starts_with("\x55\x48\x89\xe5") || code.starts_with("\xf3\x0f\x1e\xfa\x55\x48\x89\xe5");
}

Word directCall(std::string_view code, Word end, Word function) {
    return relativeTarget(code, end, "\xe8") == function ? end - 5 : 0;
}

Word importSlot(std::string_view code, Word end, const std::function<std::string(Word, Word)>& read) {
    constexpr std::size_t kJumpBytes = 6;
    const Word target = relativeTarget(code, end, "\xe8");
    const std::string stub = target != 0 ? read(target, 16) : std::string();
    const std::size_t jump = stub.find("\xff\x25");
    return jump < kJumpBytes
               ? relativeTarget(stub.substr(jump, kJumpBytes), target + jump + kJumpBytes, "\xff\x25")
               : relativeTarget(code, end, "\xff\x15"); // -fno-plt
}

} // namespace stopline::processor
