#include "tracelib/machine/atomic_detour.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <random>
#include <sys/mman.h>
#include <vector>

// Calls `code` with the 16 registers and the flags at `state`, and stores them again. It leaves out rsp.
// clang-format off
asm(".pushsection .text\n"
    "runWithRegisters:\n"
    ".irp r, rbx, rbp, r12, r13, r14, r15, rdi, rsi; push %\\r; .endr\n"
    ".irp n, 16, 15, 14, 13, 12, 11, 10, 9, 8, 7, 6, 5, 3, 2, 1, 0; push 8*\\n(%rdi); .endr\n"
    ".irp r, rax, rcx, rdx, rbx, rbp, rsi, rdi, r8, r9, r10, r11, r12, r13, r14, r15; pop %\\r; .endr\n"
    "popf; call *(%rsp); pushf\n"
    ".irp r, r15, r14, r13, r12, r11, r10, r9, r8, rdi, rsi, rbp, rbx, rdx, rcx, rax; push %\\r; .endr\n"
    "mov 136(%rsp), %rdi\n"
    ".irp n, 0, 1, 2, 3, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16; pop 8*\\n(%rdi); .endr\n"
    ".irp r, rsi, rdi, r15, r14, r13, r12, rbp, rbx; pop %\\r; .endr\n"
    "ret\n"
    ".popsection");
// clang-format on
extern "C" __attribute__((visibility("hidden"))) void runWithRegisters(std::uint64_t* state,
                                                                       const void* code);

namespace stopline::machine {
namespace {

using Route = AtomicVisit::Route;
using AtomicBytes = std::vector<std::uint8_t>;

/// It lies at a low address, so that an operand needs no base.
struct Arena {
    DetourBody body;
    std::array<std::uint8_t, 32> code;
    alignas(4096) std::uint64_t cell;
};

struct Trial {
    AtomicInstruction instruction;
    Route route = Route::Copy;
    std::intptr_t seenAddress = 0;
    std::atomic<std::uint32_t> lock{0};
} trial;

Route onTrialVisit(AtomicVisit& visit) {
    using Kind = AtomicInstruction::Kind;
    const AtomicInstruction& one = trial.instruction;
    trial.seenAddress = visit.address(one);
    const std::uint64_t value = visit.read(one, true);
    const bool fails = one.kind == Kind::CompareExchange
                           ? value != visit.expected(one)
                           : one.kind == Kind::Exchange && value == visit.source(one);
    if (trial.route == Route::Done && fails) {
        visit.failWith(one, value);
        return Route::Done;
    }
    trial.lock = trial.route == Route::Copy ? 0 : 1;
    return trial.route == Route::Copy ? Route::Copy : Route::LockedCopy;
}

AtomicBytes randomAtomic(std::mt19937_64& random) {
    const AtomicBytes opcodes[] = {{0x86}, {0x87}, {0x0f, 0xb0}, {0x0f, 0xb1}, {0x0f, 0xc0}, {0x0f, 0xc1}};
    AtomicBytes code = random() % 4 == 0 ? AtomicBytes{0x66, 0xf0} : AtomicBytes{0xf0};
    if (random() % 4 != 0) {
        code.push_back(std::uint8_t(0x40 + random() % 16));
    }
    std::ranges::copy(opcodes[random() % std::size(opcodes)], std::back_inserter(code));
    std::generate_n(std::back_inserter(code), 6, [&] { return std::uint8_t(random()); });
    code.resize(instructionLength(code));
    return code;
}

/// Changes the registers or the displacement, so that the operand is the arena's cell.
void aimAtCell(const Arena& arena, AtomicInstruction::Operand operand, AtomicBytes& code,
               std::span<std::uint64_t> registers) {
    auto rest = std::bit_cast<std::uint64_t>(&arena.cell);
    if (operand.index != AtomicInstruction::kNoRegister) {
        rest -= (registers[operand.index] %= 1000) << operand.shift;
    }
    if (operand.base < AtomicInstruction::kNoRegister) {
        registers[operand.base] = rest - std::uint64_t(operand.displacement);
        return;
    }
    rest -= operand.base == AtomicInstruction::kNextInstruction
                ? std::bit_cast<std::uint64_t>(&arena.code[code.size()])
                : 0;
    std::memcpy(&code[code.size() - 4], &rest, 4);
}

TEST(AtomicDetour, HasTheEffectOfItsInstruction) {
    constexpr std::uint64_t kArithmeticFlags = 0x8d5;
    // NOLINTNEXTLINE(clang-analyzer-security.MmapWriteExec): the test runs the code that it writes
    void* memory = mmap(nullptr, sizeof(Arena), PROT_READ | PROT_WRITE | PROT_EXEC,
                        MAP_PRIVATE | MAP_ANONYMOUS | MAP_32BIT, -1, 0);
    ASSERT_NE(memory, MAP_FAILED);
    Arena& arena = *new (memory) Arena;
    handleAtomics(onTrialVisit, trial.lock);
    std::mt19937_64 random(3); // NOLINT(bugprone-random-generator-seed): repeatable
    int compared = 0;
    for (int round = 0; round < 60'000; ++round) {
        AtomicBytes code = randomAtomic(random);
        const auto one = decodeAtomic(code);
        if (!one || one->memory.base == 4 ||
            (one->memory.base == one->memory.index && one->memory.base < 16)) {
            continue;
        }
        std::array<std::uint64_t, 17> plain{};
        std::ranges::generate(plain, std::ref(random));
        plain.back() &= kArithmeticFlags;
        aimAtCell(arena, one->memory, code, plain);
        const std::uint64_t before = std::array{random(), plain[0], plain[one->source]}[random() % 3];
        auto detoured = plain;
        arena.code.fill(0xc3); // ret
        std::ranges::copy(code, arena.code.begin());
        arena.cell = before;
        runWithRegisters(plain.data(), arena.code.data());
        const std::uint64_t after = std::exchange(arena.cell, before);

        const auto site = std::bit_cast<std::intptr_t>(&arena.code);
        const AtomicDetour plan =
            planAtomicDetour(site, arena.code, std::bit_cast<std::intptr_t>(&arena.body), [](std::intptr_t) {
                return true;
            }).value_or(AtomicDetour());
        std::copy_n(plan.detour.patch.begin(), plan.detour.patchBytes, arena.code.begin());
        ASSERT_EQ(plan.detour.patchBytes, code.size()) << round;
        ASSERT_EQ(decodeDetourJump(site, arena.code).value_or(DetourJump()).pad, plan.detour.padPlaces[0])
            << round;
        arena.body = plan.body;
        arena.body.pad.entry -= Detour::kBypass;
        trial.instruction = decodeAtomic(code).value_or(*one);
        trial.route = Route(random() % 3);
        runWithRegisters(detoured.data(), &arena.body.pad);
        ASSERT_EQ(detoured, plain) << round;
        ASSERT_EQ(arena.cell, after) << round;
        ASSERT_EQ(trial.seenAddress, std::bit_cast<std::intptr_t>(&arena.cell)) << round;
        ASSERT_EQ(trial.lock, 0U) << round;
        ++compared;
    }
    EXPECT_GT(compared, 35'000);
    munmap(memory, sizeof(Arena));
}

std::vector<AtomicSite> atomicSitesIn(Code function) {
    std::vector<std::uint32_t> starts;
    for (std::size_t at = 0, length = 0; (length = instructionLength(function.subspan(at))) != 0;
         at += length) {
        starts.push_back(std::uint32_t(at));
    }
    std::vector<AtomicSite> sites;
    for (std::size_t index = 0; index < starts.size(); ++index) {
        if (const auto site = examineAtomic(function, starts, index)) {
            sites.push_back(*site);
        }
    }
    return sites;
}

TEST(AtomicSites, HaveALoadOnlyIfTheLoopMustSucceed) {
    AtomicBytes loop = {0x90, 0x8b, 0x07,       // nop; mov (%rdi), %eax
                        0x89, 0xc2,             // 1: mov %eax, %edx
                        0xf0, 0x0f, 0xb1, 0x17, // lock cmpxchg %edx, (%rdi)
                        0x75, 0xf8, 0xc3};      // jne 1b; ret
    EXPECT_EQ(atomicSitesIn(loop).at(0).load, 1U);
    loop[3] = 0x7f; // jg to the ret
    loop[4] = 6;
    EXPECT_EQ(atomicSitesIn(loop).at(0).load, std::nullopt);
    loop[4] = 1; // over the prefix
    EXPECT_TRUE(atomicSitesIn(loop).empty());
}

TEST(AtomicSites, AreStoresIfTheOldValueIsUnused) {
    const auto isStore = [](AtomicBytes code) {
        code.insert(code.begin(), {0x87, 0x17}); // xchg %edx, (%rdi)
        code.push_back(0xc3);
        return atomicSitesIn(code).at(0).isStore;
    };
    EXPECT_TRUE(isStore({0x90}));
    EXPECT_TRUE(isStore({0x8b, 0x16, 0x85, 0xd2})); // mov (%rsi), %edx; test %edx, %edx
    EXPECT_TRUE(isStore({0x31, 0xd2, 0x89, 0xd0})); // xor %edx, %edx; mov %edx, %eax
    EXPECT_TRUE(isStore({0xf7, 0xd0}));             // not %eax
    EXPECT_FALSE(isStore({0x85, 0xd2}));
    EXPECT_FALSE(isStore({0x8b, 0x12}));                   // mov (%rdx), %edx
    EXPECT_FALSE(isStore({0x74, 0x01, 0xc3, 0x89, 0xd0})); // je 1f; ret; 1: mov %edx, %eax
}

TEST(AtomicSites, InRandomCodeAreFoundByTheQuickTest) {
    std::mt19937_64 random(4); // NOLINT(bugprone-random-generator-seed): repeatable
    for (int round = 0; round < 5000; ++round) {
        AtomicBytes function;
        while (function.size() < 60) {
            AtomicBytes one(15);
            std::ranges::generate(one, [&] { return std::uint8_t(random()); });
            one.resize(instructionLength(one));
            std::ranges::copy(random() % 9 == 0 ? randomAtomic(random) : one, std::back_inserter(function));
        }
        for (const AtomicSite& site : atomicSitesIn(function)) {
            ASSERT_TRUE(mayHaveAtomics(Code(function).subspan(site.offset), true)) << round;
            ASSERT_LT(site.load, site.offset) << round;
        }
    }
}

} // namespace
} // namespace stopline::machine
