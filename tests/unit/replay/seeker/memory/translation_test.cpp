// The precompiled header has the keywords of Qt.
#undef emit
#undef slots

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/translation/x86_64/trace_writer.h"

#include <gtest/gtest.h>

#include <cstring>
#include <random>
#include <unistd.h>

namespace stopline::translation {
namespace {

using namespace std::string_view_literals;

constexpr Address kSource = 0x5555'0000'1000;

SourceInstruction decoded(std::string_view code) {
    static const flow::Decoder decoder;
    return SourceInstruction::decode(decoder, code, kSource);
}

TEST(SourceInstruction, HasTheSizeAndDirectionOfItsAccess) {
    struct Case {
        std::string_view code;
        std::uint64_t bytes;
        bool reads;
        bool writes;
        std::int64_t displacement;
    };
    for (const Case& one : {
             Case{"\x66\x0f\x2f\x47\x08"sv, 8, true, false, 8},            // comisd xmm0, [rdi + 8]
             Case{"\x0f\x11\x47\xf0"sv, 16, false, true, -16},             // movups [rdi - 16], xmm0
             Case{"\x83\x07\x01"sv, 4, true, true, 0},                     // add dword [rdi], 1
             Case{"\x80\x3f\x01"sv, 1, true, false, 0},                    // cmp byte [rdi], 1
             Case{"\xdc\x07"sv, 8, true, false, 0},                        // fadd qword [rdi]
             Case{"\x62\xf1\xfd\x48\x10\x47\x02"sv, 64, true, false, 128}, // vmovupd zmm0, [rdi + 128]
             Case{"\x62\xf1\xfd\x49\x10\x07"sv, 8, true, false, 0},        // the same with a mask
             Case{"\x48\x8d\x47\x08"sv, 0, false, false, 8},               // lea
             Case{"\x0f\x18\x0f"sv, 0, false, false, 0},                   // prefetcht0
         }) {
        const SourceInstruction found = decoded(one.code);
        SCOPED_TRACE(testing::PrintToString(one.code));
        EXPECT_EQ(found.bytes, one.code);
        EXPECT_EQ(found.checkedBytes(), one.bytes);
        EXPECT_EQ(found.reads, one.reads);
        EXPECT_EQ(found.writes, one.writes);
        EXPECT_EQ(found.memory.value_or(MemoryOperand()).displacement, one.displacement);
    }
}

TEST(SourceInstruction, TakesARegisterInPlaceOfARelativeAddress) {
    const auto r9 = Register(9);
    // addsd xmm0, then mov rax, then vaddpd ymm0 with both kinds of VEX, then cmp with an immediate
    EXPECT_EQ(decoded("\xf2\x0f\x58\x05\x10\0\0\0"sv).basedOn(r9), "\xf2\x41\x0f\x58\x81\0\0\0\0"sv);
    EXPECT_EQ(decoded("\x48\x8b\x05\x10\0\0\0"sv).basedOn(r9), "\x49\x8b\x81\0\0\0\0"sv);
    EXPECT_EQ(decoded("\xc5\xf5\x58\x05\x10\0\0\0"sv).basedOn(r9), "\xc4\xc1\x75\x58\x81\0\0\0\0"sv);
    EXPECT_EQ(decoded("\xc4\xe1\x75\x58\x05\x10\0\0\0"sv).basedOn(r9), "\xc4\xc1\x75\x58\x81\0\0\0\0"sv);
    const SourceInstruction compare = decoded("\x83\x3d\x10\0\0\0\x07"sv);
    EXPECT_EQ(compare.basedOn(Rsi), "\x83\xbe\0\0\0\0\x07"sv);
    EXPECT_EQ(Address(compare.memory.value_or(MemoryOperand()).displacement), kSource + 7 + 16);
}

TEST(SourceInstruction, TellsGeneralFromVectorRegisters) {
    EXPECT_EQ(decoded("\xf2\x47\x0f\x58\x04\xd1"sv).usedRegisters >> 8, 0b110); // addsd xmm8, [r9 + 8 * r10]
    EXPECT_EQ(decoded("\x66\x4d\x0f\x6e\xc0"sv).usedRegisters >> 8, 0b1);       // movq xmm8, r8
    EXPECT_EQ(decoded("\x41\x55"sv).usedRegisters >> 8, 0b100000);              // push r13
}

TEST(FrameBytes, CoverLocalsAndTheRedZone) {
    EXPECT_EQ(frameBytesOf("\x53\x5b\xc3"sv), 0U);                                  // only push and pop
    EXPECT_EQ(frameBytesOf("\x53\x48\x83\xec\x20\x48\x83\xc4\x20\x5b\xc3"sv), 40U); // push, sub rsp, 32
    EXPECT_EQ(frameBytesOf("\x48\x83\xc4\x80\x48\x83\xec\x80\xc3"sv), 128U);        // add rsp, -128
    EXPECT_EQ(frameBytesOf("\x55\x48\x89\xe5\x89\x7d\xec\x5d\xc3"sv), 32U);         // mov [rbp - 20], edi
}

/// The translator also meets the data and padding behind calls that do not return.
TEST(TraceWriter, SurvivesRandomBytes) {
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): repeatable
    const process::ProcessMemory memory(::getpid());
    const Host host{&memory, {}, {}};
    const CodeFacts facts{CodeKind::Own};
    std::size_t checked = 0;
    for (const Checks checks : {Checks::Bounds, Checks::UnsetReads}) {
        Translation translation{{}, {checks}};
        for (int round = 0; round < 20'000; ++round) {
            std::string code(1 + random() % 16, '\0');
            std::ranges::generate(code, [&random] { return char(random()); });
            const SourceInstruction one = decoded(code);
            ASSERT_LE(one.bytes.size(), code.size());
            const Address begin = translation.code.here();
            const std::vector<Exit> exits = TraceWriter(translation, host, facts).write({&one, 1});
            ASSERT_GT(translation.code.here(), begin);
            ASSERT_TRUE(!one.fallsThrough() || exits.back().target == one.next());
            checked += one.accessBytes != 0 ? 1 : 0;
        }
    }
    EXPECT_GT(checked, 4000U);
}

} // namespace
} // namespace stopline::translation
