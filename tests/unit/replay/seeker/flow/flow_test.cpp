// Compares the flows of instructions with what the processor does.
#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/process/traced_thread.h"
#include "replay/seeker/mechanisms/flow/arithmetic.h"
#include "replay/seeker/mechanisms/flow/x86_64/flow_builder.h"
#include "replay/seeker/mechanisms/probe/hardware.h"
#include "replay/seeker/mechanisms/probe/trace_errors.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <limits>
#include <random>
#include <sys/wait.h>
#include <unistd.h>

// Each block gets 512 bytes of distinct numbers in rdi. It reloads its registers often, so that they differ.
asm(R"(
    .intel_syntax noprefix
    .text
    .macro each load, first, rest:vararg
        \load
        .irp instruction, "\first", \rest
            \instruction
            \load
        .endr
    .endm
    .macro loadSse
        movups xmm0, [rdi]
        movups xmm1, [rdi + 16]
    .endm
    .macro loadAvx
        vmovups ymm0, [rdi]
        vmovups ymm1, [rdi + 32]
        vmovups ymm2, [rdi + 64]
    .endm
    .macro loadAvx512
        vmovups zmm0, [rdi]
        vmovups zmm1, [rdi + 64]
        vmovups zmm18, [rdi + 128]
    .endm
    .macro loadIntegers
        mov rax, [rdi]
        mov rdx, [rdi + 8]
    .endm
integerBlock:
    each loadIntegers, "mov eax, edx", "mov al, dh", "movzx eax, dl", "movzx eax, word ptr [rdi + 2]", "xchg rax, rdx"
    each loadIntegers, "cmp rax, rdx", "cmovb rax, rdx", "cmovae rax, rdx", "cmovg eax, edx", "cmovle rax, [rdi + 16]"
    each loadIntegers, "push rax", "pop rdx", "mul rdx", "cdq", "lea rax, [rax + 4 * rdx]", "sete al", "shl rax, 3"
    each loadIntegers, "lock cmpxchg [rdi], rdx", "lock cmpxchg [rdi + 24], rdx", "lock xadd [rdi + 32], rax"
    lea rsi, [rdi + 64]
    movsq
    int3
sseBlock:
    each loadSse, "movss xmm0, xmm1", "movsd xmm0, xmm1", "movsd xmm0, [rdi + 40]", "movq xmm0, xmm1", "movq rax, xmm1"
    each loadSse, "movd xmm0, eax", "movhpd xmm0, [rdi + 40]", "movlps xmm0, [rdi + 40]", "movhps [rdi + 256], xmm1"
    each loadSse, "movhlps xmm0, xmm1", "movlhps xmm0, xmm1", "movddup xmm0, xmm1", "movshdup xmm0, xmm1"
    each loadSse, "unpcklpd xmm0, xmm1", "unpckhpd xmm0, xmm1", "unpckhps xmm0, xmm1", "punpckldq xmm0, xmm1"
    each loadSse, "punpckhqdq xmm0, xmm1", "shufpd xmm0, xmm1, 1", "shufps xmm0, xmm1, 0x9c", "pshufd xmm0, xmm1, 0x1b"
    each loadSse, "psrldq xmm0, 8", "pslldq xmm0, 4", "palignr xmm0, xmm1, 12", "blendpd xmm0, xmm1, 2"
    each loadSse, "insertps xmm0, xmm1, 0x91", "extractps eax, xmm1, 2", "pextrq rax, xmm1, 1", "pinsrd xmm0, eax, 3"
    each loadSse, "addsd xmm0, xmm1", "subpd xmm0, xmm1", "mulps xmm0, xmm1", "divss xmm0, [rdi + 44]", "sqrtpd xmm0, xmm1"
    each loadSse, "minsd xmm0, xmm1", "maxps xmm0, xmm1", "haddpd xmm0, xmm1", "haddps xmm0, xmm1", "addsubpd xmm0, xmm1"
    each loadSse, "cvtsd2ss xmm0, xmm1", "cvtps2pd xmm0, xmm1", "cvtpd2ps xmm0, xmm1", "cvtsi2sd xmm0, eax"
    each loadSse, "cvttsd2si eax, xmm1", "cvtdq2pd xmm0, xmm1", "andpd xmm0, xmm1", "pxor xmm0, xmm0", "paddd xmm0, xmm1"
    each loadSse, "cmpltsd xmm0, xmm1", "comisd xmm0, xmm1", "movups [rdi + 256], xmm1", "blendvpd xmm1, [rdi + 48]"
    int3
avxBlock:
    each loadAvx, "vmovsd xmm0, xmm1, xmm2", "vmovhpd xmm0, xmm1, [rdi + 104]", "vbroadcastsd ymm0, xmm1"
    each loadAvx, "vpbroadcastd ymm0, xmm1", "vbroadcastf128 ymm0, [rdi + 96]", "vmovddup ymm0, ymm1"
    each loadAvx, "vunpckhpd ymm0, ymm1, ymm2", "vunpcklps ymm0, ymm1, ymm2", "vshufpd ymm0, ymm1, ymm2, 6"
    each loadAvx, "vshufps ymm0, ymm1, ymm2, 0x4e", "vpermilpd ymm0, ymm1, 5", "vpermpd ymm0, ymm1, 0xd8"
    each loadAvx, "vperm2f128 ymm0, ymm1, ymm2, 0x21", "vextractf128 xmm0, ymm1, 1", "vinsertf128 ymm0, ymm1, xmm2, 1"
    each loadAvx, "vblendvpd ymm0, ymm1, ymm2, ymm0", "vpermps ymm0, ymm1, ymm2", "vpalignr ymm0, ymm1, ymm2, 8"
    each loadAvx, "vmaskmovpd ymm0, ymm1, [rdi + 96]", "vmaskmovpd [rdi + 256], ymm1, ymm2", "vaddsd xmm0, xmm1, xmm2"
    each loadAvx, "vsqrtsd xmm0, xmm1, xmm2", "vdivpd ymm0, ymm1, [rdi + 96]", "vhaddpd ymm0, ymm1, ymm2"
    each loadAvx, "vcvtpd2ps xmm0, ymm1", "vcvtps2pd ymm0, xmm1", "vcvtss2sd xmm0, xmm1, xmm2"
    each loadAvx, "vfmadd132sd xmm0, xmm1, xmm2", "vfnmadd231pd ymm0, ymm1, ymm2", "vfmsub213ps ymm0, ymm1, ymm2"
    each loadAvx, "vfmaddsub231pd ymm0, ymm1, ymm2", "vfmsubadd132pd ymm0, ymm1, ymm2"
    vpsrld xmm1, xmm1, 28
    vgatherdpd ymm0, [rdi + 8 * xmm1 + 16], ymm2
    int3
avx512Block:
    mov eax, 0x5a
    kmovw k1, eax
    each loadAvx512, "vaddpd zmm0, zmm1, zmm18", "vmulpd zmm0{k1}, zmm1, zmm18", "vmovupd zmm0{k1}{z}, [rdi + 192]"
    each loadAvx512, "vsubpd zmm0, zmm1, qword ptr [rdi + 200]{1to8}", "vmovupd [rdi + 256]{k1}, zmm1"
    each loadAvx512, "vextractf64x4 ymm0, zmm1, 1", "vbroadcastsd zmm0, xmm1", "vpermt2pd zmm0, zmm1, zmm18"
    each loadAvx512, "valignq zmm0, zmm1, zmm18, 3", "vfmadd231pd zmm0, zmm1, zmm18", "vmovdqu64 zmm18, [rdi + 64]"
    each loadAvx512, "valignq ymm0, ymm1, ymm18, 3", "valignd xmm0, xmm1, xmm18, 1", "vextractf64x2 xmm18, ymm1, 1"
    each loadAvx512, "vextracti32x4 xmm0, ymm18, 1", "vinsertf64x2 ymm0, ymm18, xmm1, 1", "vunpckhpd xmm0, xmm18, xmm18"
    each loadAvx512, "vpunpcklqdq ymm18, ymm0, ymm1", "vpermt2q ymm0, ymm1, [rdi + 160]", "vpermi2pd ymm0, ymm1, ymm18"
    each loadAvx512, "vpbroadcastd ymm18, dword ptr [rdi + 12]", "vextractf64x2 [rdi + 272], ymm18, 1"
    each loadAvx512, "vblendmpd ymm0{k1}, ymm1, ymm18", "vinserti64x2 ymm0, ymm18, [rdi + 48], 0"
    int3
    .att_syntax
)");
extern "C" void integerBlock(double*);
extern "C" void sseBlock(double*);
extern "C" void avxBlock(double*);
extern "C" void avx512Block(double*);

namespace stopline::flow {
namespace {

/// A child process that stands at the start of a block.
class Stepper {
  public:
    explicit Stepper(void (*block)(double*)) : m_pid(start(block)), m_memory(m_pid) {
        while (registers().pc() != reinterpret_cast<std::uint64_t>(block)) {
            step();
        }
    }
    ~Stepper() {
        ::kill(m_pid, SIGKILL);
        ::waitpid(m_pid, nullptr, 0);
    }
    Stepper(const Stepper&) = delete;
    Stepper& operator=(const Stepper&) = delete;

    void step() const {
        seek::require(process::TracedThread(m_pid).resume(process::TracedThread::Until::NextInstruction));
        ::waitpid(m_pid, nullptr, 0);
    }
    [[nodiscard]] seek::Registers registers() const {
        seek::Registers all;
        seek::require(process::TracedThread(m_pid).readRegisters(all));
        return all;
    }
    [[nodiscard]] seek::ThreadMachine machine() const { return {m_pid, registers(), m_memory}; }

  private:
    static int start(void (*block)(double*)) {
        alignas(64) static double numbers[64];
        std::mt19937 random(7);          // NOLINT(bugprone-random-generator-seed): repeatable
        for (double& number : numbers) { // both halves are ordinary floats too
            const float halves[2] = {std::uniform_real_distribution<float>(-9, 9)(random),
                                     std::uniform_real_distribution<float>(-9, 9)(random)};
            std::memcpy(&number, halves, sizeof number);
        }
        const int pid = ::fork();
        if (pid == 0) {
            std::ignore = process::TracedThread::letParentTrace();
            ::raise(SIGSTOP);
            block(numbers);
            ::_exit(0);
        }
        ::waitpid(pid, nullptr, 0);
        return pid;
    }

    int m_pid;
    process::ProcessMemory m_memory;
};

void expectFlowsOfProcessor(void (*block)(double*), int leastInstructions) {
    const Decoder decoder;
    const Stepper child(block);
    const std::vector<Part> watched{{kRax, 8},
                                    {kRdx, 8},
                                    {vectorRegister(0), 64},
                                    {vectorRegister(18), 64},
                                    {child.registers().argument(0), 512}};
    for (int count = 0;; ++count) {
        const std::uint64_t pc = child.registers().pc();
        const auto instruction = decoder.decode(child.machine().read(pc, processor::kLongestInstruction), pc);
        ASSERT_TRUE(instruction) << "instruction " << count;
        if (instruction->name == "int3") {
            EXPECT_GE(count, leastInstructions);
            return;
        }
        SCOPED_TRACE(instruction->name);
        const std::vector<Flow> flows = flowsOf(*instruction, child.machine());
        std::vector<std::string> before;
        std::ranges::transform(watched, std::back_inserter(before),
                               [&](const Part& one) { return child.machine().read(one.at, one.size); });
        child.step();
        const seek::ThreadMachine after = child.machine();
        for (const Flow& flow : flows) {
            const std::string expected =
                flow.operation == Operation::Copy && !flow.from.empty() ? flow.from[0].value : resultOf(flow);
            EXPECT_TRUE(flow.operation != Operation::Unknown);
            EXPECT_TRUE(expected.empty() || expected == after.read(flow.to.at, flow.to.size))
                << "at byte " << flow.to.at % 64;
        }
        for (std::size_t i = 0; i < watched.size(); ++i) {
            const std::string now = after.read(watched[i].at, watched[i].size);
            for (std::size_t byte = 0; byte < now.size(); ++byte) {
                const auto covers = [&](const Flow& one) {
                    return one.to.overlaps(watched[i].piece(byte, 1));
                };
                EXPECT_TRUE(now[byte] == before[i][byte] || std::ranges::any_of(flows, covers))
                    << "byte " << byte << " of " << i;
            }
        }
    }
}

TEST(Flows, AgreeWithTheProcessorOnIntegers) {
    expectFlowsOfProcessor(integerBlock, 60);
}

TEST(Flows, AgreeWithTheProcessorOnSse) {
    expectFlowsOfProcessor(sseBlock, 150);
}

TEST(Flows, AgreeWithTheProcessorOnAvx) {
    if (!__builtin_cpu_supports("avx2") || !__builtin_cpu_supports("fma")) {
        GTEST_SKIP() << "no AVX2";
    }
    expectFlowsOfProcessor(avxBlock, 120);
}

TEST(Flows, AgreeWithTheProcessorOnAvx512) {
    if (!__builtin_cpu_supports("avx512vl") || !__builtin_cpu_supports("avx512dq")) {
        GTEST_SKIP() << "no AVX-512";
    }
    expectFlowsOfProcessor(avx512Block, 40);
}

class NoisyMachine : public Machine {
  public:
    [[nodiscard]] std::string read(Location at, std::uint64_t size) const override {
        std::mt19937_64 random(at);
        std::string bytes(size, '\0');
        std::ranges::generate(bytes, [&random] { return char(random()); });
        return bytes;
    }
};

TEST(Flows, OfRandomBytesAreWellFormed) {
    const Decoder decoder;
    const std::string prefixes[] = {"",         "\x0f",     "\x66\x0f", "\xf2\x0f", "\x66\x0f\x3a",
                                    "\xc4\xe2", "\xc4\xe3", "\xc5",     "\x62\xf1", "\x62\xf2"};
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): repeatable
    int decoded = 0;
    for (int round = 0; round < 20000; ++round) {
        std::string code = prefixes[random() % std::size(prefixes)];
        std::generate_n(std::back_inserter(code), 12, [&random] { return char(random()); });
        if (const auto instruction = decoder.decode(code, 0x1000)) {
            ++decoded;
            for (const Flow& flow : flowsOf(*instruction, NoisyMachine())) {
                EXPECT_NE(flow.to.size, 0U) << instruction->name;
                EXPECT_EQ(exceptionOf(flow) & ~kFloatExceptions, 0U);
            }
        }
    }
    EXPECT_GT(decoded, 5000);
}

TEST(Flows, NameTheExceptionThatMakesANan) {
    const auto operation = [](Operation kind, double a, double b) {
        const auto part = [](double value) {
            return Part{0, 8, 0, 0, {reinterpret_cast<const char*>(&value), 8}};
        };
        return Flow{{0, 8}, kind, {part(a), part(b)}, true};
    };
    using Limits = std::numeric_limits<double>;
    EXPECT_EQ(exceptionOf(operation(Operation::Divide, 0, 0)), kInvalid);
    EXPECT_EQ(exceptionOf(operation(Operation::Divide, 1, 0)), kDivisionByZero);
    EXPECT_EQ(exceptionOf(operation(Operation::Multiply, 1e200, 1e200)), kOverflow);
    EXPECT_EQ(exceptionOf(operation(Operation::Subtract, Limits::infinity(), Limits::infinity())), kInvalid);
    EXPECT_EQ(exceptionOf(operation(Operation::Add, Limits::signaling_NaN(), 1)), kInvalid);
    EXPECT_EQ(exceptionOf(operation(Operation::Add, Limits::quiet_NaN(), 1)), 0U);
    EXPECT_EQ(exceptionOf(operation(Operation::Add, Limits::infinity(), 1)), 0U);
    EXPECT_EQ(formulaOf(operation(Operation::Divide, 1, 0)), "1 / 0");
}

/// Each register and each word of memory holds 70000.
class UniformMachine : public Machine {
  public:
    [[nodiscard]] std::string read(Location, std::uint64_t size) const override {
        std::string bytes("\x70\x11\x01");
        bytes.resize(size);
        return bytes;
    }
};

TEST(Flows, NameComparedIntegersAndOverflows) {
    const Decoder decoder;
    const auto flows = [&decoder](std::string_view code) {
        return flowsOf(decoder.decode(code, 0x1000).value(), UniformMachine());
    };
    EXPECT_EQ(comparedBy(flows("\x83\xf8\xfb").back()), (std::vector<double>{70000, -5})); // cmp eax, -5
    EXPECT_EQ(comparedBy(flows("\x85\xc0").back()), (std::vector<double>{70000, 0}));      // test eax, eax
    EXPECT_EQ(comparedBy(flows("\x01\xd8").back()), std::vector<double>());                // add eax, ebx
    EXPECT_EQ(overflowOf(flows("\x0f\xaf\xc3").front()), "70000 * 70000");                 // imul eax, ebx
    EXPECT_EQ(overflowOf(flows("\x48\x0f\xaf\xc3").front()), "");                          // imul rax, rbx
    EXPECT_EQ(overflowOf(flows("\x6b\xc0\x64").front()), "");             // imul eax, eax, 100
    EXPECT_EQ(overflowOf(flows("\x69\xc0\x6d\x4e\xc6\x41").front()), ""); // as in rand()
}

} // namespace
} // namespace stopline::flow
