#include "tracelib/machine/stack_fill.h"

// A diverted return arrives here. The results in rax and xmm0 survive.
// clang-format off
asm(".pushsection .text\n"
    ".globl stoplineFillStack\n"
    ".hidden stoplineFillStack\n"
    "stoplineFillStack:\n"
    "movq stoplineDiversion@gottpoff(%rip), %r11\n"
    "movq %rax, %r10\n"
    "movq %fs:0(%r11), %r9\n"
    "movq %fs:8(%r11), %rcx\n"
    "movq %fs:16(%r11), %rax\n"
    "movq $0, %fs:0(%r11)\n"
    "cmpq $0, %fs:24(%r11)\n"
    "je 1f\n"
    ".irp n, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30, 31\n"
    "vpbroadcastq %rax, %zmm\\n\n"
    ".endr\n"
    "1:\n"
    "movq %rsp, %r8\n"
    "subq %rcx, %rsp\n"
    "movq %rsp, %rdi\n"
    "rep stosb\n"
    "movq %r8, %rsp\n"
    ".irp register, rcx, rdx, rsi, rdi, r8, r11\n"
    "movq %rax, %\\register\n"
    ".endr\n"
    "movq %rax, %xmm1\n"
    "punpcklqdq %xmm1, %xmm1\n"
    "punpcklqdq %xmm1, %xmm0\n"
    ".irp n, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15\n"
    "movdqa %xmm1, %xmm\\n\n"
    ".endr\n"
    "xchgq %rax, %r10\n"
    "jmp *%r9\n"
    ".popsection");
// clang-format on

extern "C" __attribute__((visibility("hidden"))) void stoplineFillStack();

namespace stopline::machine {

struct Diversion {
    std::uintptr_t returnAddress; ///< 0: no return is diverted
    std::size_t bytes;
    std::uint64_t pattern;
    std::uint64_t hasAvx512; ///< libc leaves text in its registers, and lazy binding saves them on the stack
};
__thread Diversion diversion asm("stoplineDiversion") __attribute__((tls_model("initial-exec")));

namespace {

struct FrameRecord {
    FrameRecord* caller;
    std::uintptr_t returnAddress;
};

FrameRecord* outermostFrame(void* innermost, const void* begin, const void* end) {
    auto* frame = static_cast<FrameRecord*>(innermost);
    while (frame->returnAddress >= reinterpret_cast<std::uintptr_t>(begin) &&
           frame->returnAddress < reinterpret_cast<std::uintptr_t>(end)) {
        frame = frame->caller;
    }
    return frame;
}

} // namespace

const void* stackAfterReturn(const void* begin, const void* end) {
    return outermostFrame(__builtin_frame_address(0), begin, end) + 1;
}

void fillStackAfterReturn(const void* begin, const void* end, std::size_t bytes, std::uint8_t fill) {
    if (diversion.returnAddress != 0) {
        return;
    }
    FrameRecord* frame = outermostFrame(__builtin_frame_address(0), begin, end);
    diversion = {frame->returnAddress, bytes, fill * 0x0101'0101'0101'0101U,
                 __builtin_cpu_supports("avx512f") ? 1U : 0U};
    frame->returnAddress = reinterpret_cast<std::uintptr_t>(&stoplineFillStack);
}

} // namespace stopline::machine
