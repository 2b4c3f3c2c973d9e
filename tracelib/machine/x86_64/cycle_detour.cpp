#include "tracelib/machine/cycle_detour.h"

#include "tracelib/machine/machine.h"

#include <algorithm>
#include <cpuid.h>
#include <cstring>
#include <emmintrin.h>

// A pad steps over the red zone, pushes the address after the reading, and jumps to one of four entries: for
// rdtsc and rdtscp with the handler, and for both without it. Every register but their results is preserved.
// The flags are not saved by pushf, which would keep the trap flag of a debugger's single step.
// clang-format off
asm(".pushsection .text\n"
    ".balign 64\n"
    ".globl stoplineCycleEntries\n"
    ".hidden stoplineCycleEntries\n"
    ".type stoplineCycleEntries, @function\n"
    "stoplineCycleEntries:\n"
    ".cfi_startproc\n"
    ".cfi_def_cfa %rsp, 136\n"
    ".cfi_offset %rip, -136\n"
    "rdtsc; pushq $0; .cfi_adjust_cfa_offset 8; jmp 1f; .cfi_adjust_cfa_offset -8; .balign 16\n"
    "rdtscp; pushq $1; .cfi_adjust_cfa_offset 8; jmp 1f; .cfi_adjust_cfa_offset -8; .balign 16\n"
    "rdtsc; ret $128; .balign 16\n"
    "rdtscp; ret $128\n"
    "1: .cfi_adjust_cfa_offset 8\n"
    "pushq %rax; .cfi_adjust_cfa_offset 8\n"
    "lahf; seto %al\n"
    "pushq %rax; .cfi_adjust_cfa_offset 8\n"
    "movq stoplineCyclesPaused@gottpoff(%rip), %rax\n"
    "movq %fs:(%rax), %rax\n"
    "testq %rax, %rax; je 2f\n"
    "cmpb $0, (%rax); jne 2f\n"
    "pushq %rbp; .cfi_adjust_cfa_offset 8; .cfi_rel_offset %rbp, 0\n"
    "movq %rsp, %rbp; .cfi_def_cfa_register %rbp\n"
    ".irp register, rsi, rdi, r8, r9, r10, r11, rcx, rdx; pushq %\\register; .endr\n"
    "movq %rsp, %rdi\n"
    "subq $2688, %rsp; andq $-64, %rsp\n" // the state up to AVX-512
    "xorl %edx, %edx\n"
    ".irp n, 0, 1, 2, 3, 4, 5, 6, 7; movq %rdx, 512+8*\\n(%rsp); .endr\n"
    "movl $0xe7, %eax; xsave (%rsp)\n"
    "call stoplineOnCycleReading\n"
    "movl $0xe7, %eax; xorl %edx, %edx; xrstor (%rsp)\n"
    "leaq -64(%rbp), %rsp\n"
    ".irp register, rdx, rcx, r11, r10, r9, r8, rdi, rsi; popq %\\register; .endr\n"
    "popq %rbp; .cfi_def_cfa %rsp, 160; .cfi_restore %rbp\n"
    "2: popq %rax; .cfi_adjust_cfa_offset -8\n"
    "addb $127, %al; sahf\n"
    "popq %rax; .cfi_adjust_cfa_offset -8\n"
    "leaq 8(%rsp), %rsp; .cfi_adjust_cfa_offset -8\n"
    "ret $128\n"
    ".cfi_endproc\n"
    ".size stoplineCycleEntries, . - stoplineCycleEntries\n"
    ".popsection");
// clang-format on
extern "C" __attribute__((visibility("hidden"))) const char stoplineCycleEntries[];

namespace stopline::machine {

/// Null in the threads whose readings are not handled.
__thread const bool* cyclesPaused asm("stoplineCyclesPaused")
    __attribute__((tls_model("initial-exec"), used));

namespace {

constinit CycleHandler cycleHandler = nullptr;

/// As the entries have pushed them.
struct SavedAtReading {
    std::uint64_t rdx, rcx, others[8], rax, tellsProcessor;
    std::intptr_t resume;
};

/// 0 for other bytes.
std::size_t readingLength(Code code) {
    if (code.size() < 2 || code[0] != 0x0f) {
        return 0;
    }
    if (code[1] == 0x31) {
        return 2;
    }
    return code.size() > 2 && code[1] == 0x01 && code[2] == 0xf9 ? 3 : 0;
}

} // namespace

extern "C" __attribute__((used, visibility("hidden"))) void stoplineOnCycleReading(void* registers) {
    auto& saved = *static_cast<SavedAtReading*>(registers);
    CycleReading reading{saved.rdx << 32 | saved.rax, saved.tellsProcessor != 0 ? saved.rcx : 0};
    cycleHandler(reading, saved.resume);
    saved.rax = reading.cycles & UINT32_MAX;
    saved.rdx = reading.cycles >> 32;
    saved.rcx = saved.tellsProcessor != 0 ? reading.processor : saved.rcx;
}

bool handleCycleReadings(CycleHandler handler, const bool& paused) {
    unsigned unused = 0;
    unsigned features = 0;
    cycleHandler = handler;
    cyclesPaused = &paused;
    return __get_cpuid(1, &unused, &unused, &features, &unused) != 0 && (features & bit_OSXSAVE) != 0;
}

std::size_t findCycleReading(Code code) {
    constexpr std::size_t kVector = sizeof(__m128i);
    const auto equal = [&](std::size_t at, std::uint8_t byte) {
        return _mm_cmpeq_epi8(_mm_loadu_si128(reinterpret_cast<const __m128i*>(code.data() + at)),
                              _mm_set1_epi8(static_cast<char>(byte)));
    };
    for (std::size_t at = 0; at < code.size();) {
        while (at + kVector + 2 <= code.size() &&
               _mm_movemask_epi8(equal(at, 0x0f) &
                                 (equal(at + 1, 0x31) | (equal(at + 1, 0x01) & equal(at + 2, 0xf9)))) == 0) {
            at += kVector;
        }
        for (const std::size_t end = std::min(at + kVector, code.size()); at < end; ++at) {
            if (readingLength(code.subspan(at)) != 0) {
                return at;
            }
        }
    }
    return code.size();
}

std::optional<Detour> planCycleDetour(Code code, HasRoom hasRoom) {
    std::optional<Detour> detour =
        planShortDetour(reinterpret_cast<std::intptr_t>(code.data()), code, hasRoom, false);
    if (detour) {
        detour->pad.code = {0x48, 0x8d, 0x64, 0x24, 0x80,     // lea -128(%rsp), %rsp
                            0xff, 0x35, 13,   0,    0,    0,  // push `resume`
                            0xff, 0x25, 15,   0,    0,    0}; // jump to `entry`
        detour->pad.entry =
            reinterpret_cast<std::intptr_t>(stoplineCycleEntries) + (detour->patchBytes == 3 ? 16 : 0);
    }
    return detour;
}

} // namespace stopline::machine
