#include "tracelib/machine/cycle_detour.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstring>
#include <random>
#include <vector>

namespace stopline::machine {
namespace {

using CodeBytes = std::vector<std::uint8_t>;

TEST(InstructionLength, OfEachForm) {
    const CodeBytes all[] = {{0xc3},                                  // ret
                             {0x0f, 0x01, 0xf9},                      // rdtscp
                             {0x48, 0xc1, 0xe2, 0x20},                // shl $32, %rdx
                             {0x48, 0x8b, 0x05, 1, 2, 3, 4},          // mov x(%rip), %rax
                             {0x8b, 0x04, 0x25, 1, 2, 3, 4},          // mov x, %eax
                             {0x66, 0xc7, 0x44, 0x24, 8, 1, 2},       // movw $x, 8(%rsp)
                             {0x48, 0xb8, 1, 2, 3, 4, 5, 6, 7, 8},    // movabs $x, %rax
                             {0xf7, 0xc1, 1, 2, 3, 4},                // test $x, %ecx
                             {0xf7, 0xd9},                            // neg %ecx
                             {0x0f, 0x84, 1, 2, 3, 4},                // je
                             {0x66, 0x0f, 0x3a, 0x0f, 0xc1, 8},       // palignr
                             {0xc5, 0xf8, 0x77},                      // vzeroupper
                             {0xc4, 0xe3, 0x7d, 0x18, 0xc1, 1},       // vinsertf128
                             {0x62, 0xf1, 0xfd, 0x48, 0x58, 0x40, 1}, // vaddpd 64(%rax), %zmm0, %zmm0
                             {0x66, 0x66, 0x2e, 0x0f, 0x1f, 0x84, 0x00, 0, 0, 0, 0}}; // nop
    for (CodeBytes code : all) {
        const std::size_t length = code.size();
        EXPECT_EQ(instructionLength(Code(code).first(length - 1)), 0U);
        code.resize(20, 0x90);
        EXPECT_EQ(instructionLength(code), length) << int{code[0]} << " " << int{code[1]};
    }
}

TEST(InstructionLength, OfRandomBytesDependsOnlyOnItsOwn) {
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): repeatable
    for (int round = 0; round < 200'000; ++round) {
        CodeBytes code(random() % 20);
        std::ranges::generate(code, [&] { return static_cast<std::uint8_t>(random()); });
        const std::size_t length = instructionLength(code);
        ASSERT_LE(length, code.size());
        code.resize(length);
        ASSERT_EQ(instructionLength(code), length);
    }
}

TEST(CycleReading, IsFoundAtEveryOffset) {
    for (const CodeBytes& reading : {CodeBytes{0x0f, 0x31}, CodeBytes{0x0f, 0x01, 0xf9}}) {
        for (std::size_t at = 0; at + reading.size() <= 70; ++at) {
            CodeBytes code(70, 0x0f);
            EXPECT_EQ(findCycleReading(code), code.size());
            std::ranges::copy(reading, code.data() + at);
            EXPECT_EQ(findCycleReading(code), at);
        }
    }
}

/// Where the patched code jumps to. It may take the target from a pad.
std::intptr_t targetOfDetour(const CodeBytes& code, const Detour& detour) {
    const bool indirect = code[0] == 0x67;
    const std::uint8_t* distance = indirect ? &code[3] : &*std::ranges::find(code, 0xe9) + 1;
    std::int32_t value = 0;
    std::memcpy(&value, distance, sizeof value);
    EXPECT_EQ(instructionLength(code), std::size_t(distance + sizeof value - code.data()));
    EXPECT_EQ(detour.pad.resume, reinterpret_cast<std::intptr_t>(code.data() + detour.patchBytes));
    const std::intptr_t target = reinterpret_cast<std::intptr_t>(distance + sizeof value) + value;
    return indirect ? (target & UINT32_MAX) - 40 : target;
}

TEST(CycleDetour, HasAPadWhereverBreakpointsAre) {
    const CodeBytes followers[] = {{0x90}, {0x89, 0xc0}, {0x48, 0x89, 0xc1}, {0x48, 0xc1, 0xe2, 0x20}};
    bool (*const rooms[])(std::intptr_t) = {[](std::intptr_t) { return true; },
                                            [](std::intptr_t address) { return address <= UINT32_MAX; }};
    std::mt19937 random(2); // NOLINT(bugprone-random-generator-seed): repeatable
    int planned = 0;
    for (int round = 0; round < 2000; ++round) {
        CodeBytes code = round % 2 == 0 ? CodeBytes{0x0f, 0x31} : CodeBytes{0x0f, 0x01, 0xf9};
        std::vector<std::size_t> starts;
        while (code.size() < 12) {
            starts.push_back(code.size());
            std::ranges::copy(followers[random() % std::size(followers)], std::back_inserter(code));
        }
        const std::optional<Detour> detour = planCycleDetour(code, rooms[round % 4 == 3 ? 1 : 0]);
        if (!detour) {
            continue;
        }
        ++planned;
        std::copy_n(detour->patch.begin(), detour->patchBytes, code.begin());
        for (const std::size_t start : starts) {
            code[start] = random() % 2 == 0 ? std::uint8_t{0xcc} : code[start];
        }
        const auto pads = std::span(detour->padPlaces).first(detour->padCount);
        ASSERT_EQ(std::ranges::count(pads, targetOfDetour(code, *detour)), 1) << round;
    }
    EXPECT_GT(planned, 1900);
}

} // namespace
} // namespace stopline::machine
