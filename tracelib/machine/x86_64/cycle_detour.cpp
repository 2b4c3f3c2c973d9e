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
    return code[1] == 0x31 ? 2 : code.size() > 2 && code[1] == 0x01 && code[2] == 0xf9 ? 3 : 0;
}

constexpr std::intptr_t kPadPointerOffset = 40;

/// A jump that begins after some prefixes. The low bytes of its distance still lie in the reading. With
/// kIndirect in place of their number, it takes its target from a pad in the lowest 4 GiB. That serves a
/// program at a fixed address, which has nothing below it.
class OverlappingJump {
  public:
    static constexpr std::size_t kIndirect = 3;

    OverlappingJump(Code code, std::size_t prefixes)
        : m_length(readingLength(code)), m_prefixes(prefixes),
          m_freeBytes(prefixes == kIndirect ? 0 : m_length - 1 - prefixes),
          m_end(reinterpret_cast<std::intptr_t>(code.data() + m_length - m_freeBytes) + 4) {
        const Code rest = code.subspan(m_length);
        m_fits = rest.size() >= 4 - m_freeBytes;
        for (std::size_t i = 0, next = 0; m_fits && i < 4 - m_freeBytes; ++i) {
            const auto shift = static_cast<std::uint32_t>(8 * (m_freeBytes + i));
            m_distance |= std::uint32_t{rest[i]} << shift;
            if (i == next) {
                m_startShifts[m_starts++] = shift;
                next += instructionLength(rest.subspan(i));
                // Another patch, or the removal of a breakpoint, would change the distance.
                m_fits = readingLength(rest.subspan(i)) == 0 && rest[i] != kBreakpointOpcode;
            }
        }
    }

    [[nodiscard]] bool leadsDown() const { return static_cast<std::int32_t>(m_distance) < 0; }

    [[nodiscard]] std::optional<CycleDetour> plan(bool (*hasRoom)(std::intptr_t)) const {
        constexpr std::uint32_t kMostTries = 512;
        const std::uint32_t choices = 1U << 8 * m_freeBytes;
        // Neighbouring readings start at the same aligned place, and so share pages.
        const std::uint32_t aligned = -static_cast<std::uint32_t>(m_end);
        for (std::uint32_t i = 0; m_fits && i < kMostTries && i * CycleDetour::kPadBytes < choices; ++i) {
            const auto low = static_cast<std::uint32_t>((aligned + i * CycleDetour::kPadBytes) % choices);
            if (CycleDetour detour; placePads(detour, m_distance | low, hasRoom)) {
                detour.patch = {0x67, 0xff, 0x25};
                if (m_prefixes != kIndirect) {
                    detour.patch.fill(0x3e); // a segment prefix has no effect
                    detour.patch[m_prefixes] = 0xe9;
                    std::memcpy(detour.patch.data() + m_prefixes + 1, &low, m_freeBytes);
                }
                detour.patchBytes = m_length;
                return detour;
            }
        }
        return std::nullopt;
    }

  private:
    bool placePads(CycleDetour& detour, std::uint32_t distance, bool (*hasRoom)(std::intptr_t)) const {
        for (unsigned breakpoints = 0; breakpoints < 1U << m_starts; ++breakpoints) {
            std::uint32_t changed = distance;
            for (unsigned i = 0; i < m_starts; ++i) {
                if ((breakpoints >> i & 1) != 0) {
                    changed = (changed & ~(0xffU << m_startShifts[i])) | std::uint32_t{kBreakpointOpcode}
                                                                             << m_startShifts[i];
                }
            }
            const std::intptr_t target = m_end + static_cast<std::int32_t>(changed);
            const std::intptr_t place =
                m_prefixes == kIndirect ? (target & UINT32_MAX) - kPadPointerOffset : target;
            const auto overlaps = [place](std::intptr_t other) {
                return std::max(place, other) - std::min(place, other) <
                       std::intptr_t{CycleDetour::kPadBytes};
            };
            if (std::ranges::any_of(std::span(detour.padPlaces).first(detour.padCount), overlaps) ||
                !hasRoom(place)) {
                return false;
            }
            detour.padPlaces[detour.padCount++] = place;
        }
        return true;
    }

    std::size_t m_length;
    std::size_t m_prefixes;
    std::size_t m_freeBytes;
    std::intptr_t m_end;
    std::uint32_t m_distance = 0;
    std::uint32_t m_startShifts[4] = {}; ///< of the bytes at which later instructions start
    unsigned m_starts = 0;
    bool m_fits = false;
};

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

/// stops/detours.py finds the name and the address after it.
std::array<std::uint8_t, CycleDetour::kPadBytes> CycleDetour::padAt(std::intptr_t place) const {
    constexpr std::uint8_t kCode[] = {0x48, 0x8d, 0x64, 0x24, 0x80,    // lea -128(%rsp), %rsp
                                      0xff, 0x35, 13,   0,    0,    0, // push the word at 24
                                      0xff, 0x25, 15,   0,    0,    0, // jump to the word at 32
                                      'd',  'e',  't',  'o',  'u',  'r', 0};
    const std::intptr_t entry =
        reinterpret_cast<std::intptr_t>(stoplineCycleEntries) + (patchBytes == 3 ? 16 : 0);
    const std::intptr_t words[] = {resume, entry, place};
    static_assert(sizeof kCode + sizeof words == kPadBytes);
    std::array<std::uint8_t, kPadBytes> pad{};
    std::memcpy(pad.data(), kCode, sizeof kCode);
    std::memcpy(pad.data() + sizeof kCode, words, sizeof words);
    return pad;
}

/// A pad above a program would stand in the way of its heap, so a jump down comes first.
std::optional<CycleDetour> planCycleDetour(Code code, bool (*hasRoom)(std::intptr_t address)) {
    const std::size_t length = readingLength(code);
    std::optional<CycleDetour> detour;
    for (const bool down : {true, false}) {
        for (std::size_t prefixes = 0; prefixes < length && !detour; ++prefixes) {
            if (const OverlappingJump jump(code, prefixes); jump.leadsDown() == down) {
                detour = jump.plan(hasRoom);
            }
        }
    }
    if (!detour && length == 3) {
        detour = OverlappingJump(code, OverlappingJump::kIndirect).plan(hasRoom);
    }
    if (detour) {
        detour->resume = reinterpret_cast<std::intptr_t>(code.data() + length);
    }
    return detour;
}

} // namespace stopline::machine
