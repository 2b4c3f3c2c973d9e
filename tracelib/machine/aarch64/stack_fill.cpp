#include "tracelib/machine/stack_fill.h"

#include <atomic>
#include <cstdint>
#include <iterator>
#include <unwind.h>

// A diverted return arrives here. The results in x0 and d0 survive. Calls preserve d8 to d15.
// clang-format off
asm(".pushsection .text\n"
    ".balign 4\n"
    ".globl stoplineFillStack\n"
    ".hidden stoplineFillStack\n"
    "stoplineFillStack:\n"
    "adrp x16, :gottprel:stoplineDiversion\n"
    "ldr x16, [x16, :gottprel_lo12:stoplineDiversion]\n"
    "mrs x17, tpidr_el0\n"
    "add x16, x16, x17\n"
    "ldp x30, x2, [x16]\n"
    "ldr x1, [x16, 16]\n"
    "str xzr, [x16]\n"
    "mov x3, sp\n"
    "sub sp, sp, x2\n"
    "mov x4, sp\n"
    "1: stp x1, x1, [x4], 16\n"
    "cmp x4, x3\n"
    "b.lo 1b\n"
    "mov sp, x3\n"
    ".irp n, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17\n"
    "mov x\\n, x1\n"
    ".endr\n"
    "mov v0.d[1], x1\n"
    ".irp n, 1, 2, 3, 4, 5, 6, 7, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30, 31\n"
    "dup v\\n\\().2d, x1\n"
    ".endr\n"
    "ret\n"
    ".popsection");
// clang-format on

extern "C" __attribute__((visibility("hidden"))) void stoplineFillStack();

namespace stopline::machine {

struct Diversion {
    std::uintptr_t returnAddress; ///< 0: no return is diverted
    std::size_t bytes;            ///< a multiple of 16
    std::uint64_t pattern;
};
__thread Diversion diversion asm("stoplineDiversion") __attribute__((tls_model("initial-exec")));

namespace {

struct FrameRecord {
    FrameRecord* caller;
    std::uintptr_t returnAddress;
};

struct OutermostFrame {
    FrameRecord* record;
    std::uintptr_t code = 0; ///< where its function goes on
};

OutermostFrame outermostFrame(void* innermost, const void* begin, const void* end) {
    OutermostFrame frame{static_cast<FrameRecord*>(innermost)};
    // A diverted return leads to the same code, but its record is the outermost one.
    while (frame.record->returnAddress >= reinterpret_cast<std::uintptr_t>(begin) &&
           frame.record->returnAddress < reinterpret_cast<std::uintptr_t>(end) &&
           frame.record->returnAddress != reinterpret_cast<std::uintptr_t>(&stoplineFillStack)) {
        frame = {frame.record->caller, frame.record->returnAddress};
    }
    return frame;
}

/// The bytes from a record to the stack pointer of its function's caller. Only the unwinder knows them.
std::uint32_t unwindToCaller(const FrameRecord* record) {
    struct Search {
        std::uintptr_t record;
        std::uint32_t bytes = sizeof(FrameRecord);
    } search{reinterpret_cast<std::uintptr_t>(record)};
    _Unwind_Backtrace(
        [](_Unwind_Context* context, void* data) {
            auto& state = *static_cast<Search*>(data);
            const std::uintptr_t stackPointer = _Unwind_GetCFA(context);
            if (stackPointer <= state.record) {
                return _URC_NO_REASON;
            }
            state.bytes = std::uint32_t(stackPointer - state.record);
            return _URC_END_OF_STACK;
        },
        &search);
    return search.bytes;
}

} // namespace

const void* stackAfterReturn(const void* begin, const void* end) {
    // Each entry has the offset of a place in the code, and below it the result for that place. An entry is
    // complete in itself, so it needs no ordering.
    static constinit std::atomic<std::uint64_t> known[1024] = {};
    const OutermostFrame frame = outermostFrame(__builtin_frame_address(0), begin, end);
    const std::uint64_t place = std::uint32_t(frame.code - reinterpret_cast<std::uintptr_t>(begin));
    std::atomic<std::uint64_t>& slot = known[place / sizeof(std::uint32_t) % std::size(known)];
    std::uint64_t entry = slot.load(std::memory_order_relaxed);
    if (entry >> 32U != place) {
        entry = place << 32U | unwindToCaller(frame.record);
        slot.store(entry, std::memory_order_relaxed);
    }
    return reinterpret_cast<const char*>(frame.record) + std::uint32_t(entry);
}

void fillStackAfterReturn(const void* begin, const void* end, std::size_t bytes, std::uint8_t fill) {
    if (diversion.returnAddress != 0) {
        return;
    }
    FrameRecord* frame = outermostFrame(__builtin_frame_address(0), begin, end).record;
    diversion = {frame->returnAddress, bytes, fill * 0x0101'0101'0101'0101U};
    frame->returnAddress = reinterpret_cast<std::uintptr_t>(&stoplineFillStack);
}

} // namespace stopline::machine
