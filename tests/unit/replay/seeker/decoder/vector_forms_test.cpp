// Compares the flows of all forms of vector instructions with the processor, and with its stored results.
// STOPLINE_WRITE_SAMPLES=FILE stores new ones.
#include "replay/seeker/mechanisms/flow/arithmetic.h"
#include "replay/seeker/mechanisms/flow/bitwise.h"
#include "replay/seeker/mechanisms/flow/x86_64/flow_builder.h"
#include "tests/unit/replay/seeker/decoder/all_forms.h"

#include <QByteArray>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <csetjmp>
#include <csignal>
#include <cstring>
#include <elf.h>
#include <fstream>
#include <map>
#include <random>
#include <sys/mman.h>

asm(R"(
    .intel_syntax noprefix
    .text
runOnState:
    push rbx
    lea rbx, [rdi + 320]
    .irp n, 0, 1, 2, 3
        vmovups zmm\n, [rdi + 64 * \n]
        kmovq k\n, [rdi + 256 + 8 * \n]
    .endr
    mov rax, [rdi + 288]
    mov rcx, [rdi + 304]
    mov rdx, [rdi + 296]
    call rsi
    .irp n, 0, 1, 2, 3
        vmovups [rdi + 64 * \n], zmm\n
        kmovq [rdi + 256 + 8 * \n], k\n
    .endr
    mov [rdi + 288], rax
    mov [rdi + 304], rcx
    mov [rdi + 296], rdx
    vzeroupper
    pop rbx
    ret
    .att_syntax
)");
extern "C" void runOnState(char* state, const void* code);

namespace stopline::flow {
namespace {

/// Four vectors, four masks, three general registers, and the memory at rbx.
class SampleState final : public Machine {
  public:
    static constexpr std::size_t kBytes = 512;
    std::string bytes = std::string(kBytes, '\0');

    /// Its variant has other numbers in an eighth of the places.
    SampleState(const Instruction& instruction, unsigned seed, bool isVariant) {
        std::minstd_rand random(seed * 7919 + 1);
        const std::uint64_t indexBytes = instruction.lanes ? instruction.lanes->indexBytes : 0;
        for (std::size_t at = 0; at < kBytes; at += 4) {
            const std::uint64_t choices[] = {random(), random()};
            const std::uint64_t choice = choices[random() % 8 == 0 && isVariant ? 1 : 0];
            auto word = std::uint32_t((choice << 1 & 0x8000'0000) | 0x4000'0000 | (choice & 0x1ff'ffff));
            if (indexBytes != 0 && at / 64 == 2) {
                word = at % indexBytes == 0 ? word % 16 : 0;
            }
            std::memcpy(&bytes[at], &word, sizeof word);
        }
    }

    static std::size_t offsetOf(Location at) {
        const auto within = [at](Location first, std::size_t size) {
            return (at - first) / kRegisterBytes * size + at % kRegisterBytes;
        };
        if (!isRegister(at)) {
            return at;
        }
        if (isVector(at)) {
            return at < vectorRegister(4) ? within(vectorRegister(0), 64) : kBytes;
        }
        if (at >= kFirstMask) {
            return 256 + within(kFirstMask, 8);
        }
        if (at < generalRegister(3)) {
            return 288 + within(kRax, 8);
        }
        return kBytes;
    }

    [[nodiscard]] std::string read(Location at, std::uint64_t size) const override {
        std::string found =
            at == generalRegister(3) ? "\x40\x01" : bytes.substr(std::min(offsetOf(at), kBytes), size);
        found.resize(size);
        return found;
    }
};

std::string bitwiseResult(const Flow& flow) {
    std::string result(flow.to.size, '\0');
    for (std::size_t bit = 0; bit < 8 * result.size(); ++bit) {
        unsigned row = 0;
        for (const Part& one : flow.from) {
            row = 2 * row + (std::uint8_t(one.value[bit / 8]) >> bit % 8 & 1U);
        }
        result[bit / 8] = char(result[bit / 8] | (flow.truthTable >> row & 1) << bit % 8);
    }
    return result;
}

/// Empty if the flows predict what they can, cover all changes, and have every input that makes a difference.
std::string faultOf(const Instruction& instruction, unsigned seed,
                    const std::array<std::string, 2>& results) {
    std::array<std::vector<std::string>, 2> inputs;
    for (std::size_t run = 0; run < 2; ++run) {
        const SampleState state(instruction, seed, run == 1);
        std::string untouched = state.bytes;
        std::vector<Flow> flows = flowsOf(instruction, state);
        joinCopies(flows);
        inputs[run].resize(SampleState::kBytes);
        for (const Flow& flow : flows) {
            const std::size_t at = SampleState::offsetOf(flow.to.at);
            if (at >= SampleState::kBytes) {
                continue;
            }
            const std::string made = results[run].substr(at, flow.to.size);
            const bool toMask = flow.to.at >= kFirstMask && !isVector(flow.to.at) && instruction.mask != 0;
            std::string expected;
            if (flow.operation == Operation::Bitwise) {
                expected = bitwiseResult(flow);
            } else if (flow.operation != Operation::Copy) {
                expected = resultOf(flow);
            } else if (flow.from.empty()) {
                expected = std::string(made.size(), '\0');
            } else {
                expected = flow.from[0].value;
            }
            if (!expected.empty() && expected != made && !toMask) {
                return "another value at " + std::to_string(at);
            }
            untouched.replace(at, made.size(), made);
            std::string all = "from ";
            std::ranges::for_each(flow.from, [&all](const Part& one) { all += one.value; });
            std::fill_n(&inputs[run][at], made.size(), expected.empty() ? all : "");
        }
        if (untouched != results[run]) {
            return "a change without a flow";
        }
    }
    for (std::size_t at = 0; at < SampleState::kBytes; ++at) {
        if (!inputs[0][at].empty() && inputs[0][at] == inputs[1][at] && results[0][at] != results[1][at]) {
            return "a missing input of " + std::to_string(at);
        }
    }
    return {};
}

bool usesVectors(const Instruction& instruction) {
    return std::ranges::any_of(instruction.arguments,
                               [](const Argument& one) { return one.base >= kFirstMask; });
}

bool isModelled(const Instruction& instruction) {
    const std::vector<Flow> flows = flowsOf(instruction);
    return !flows.empty() && flows.front().operation != Operation::Unknown;
}

std::string hexOf(const std::string& bytes) {
    return QByteArray::fromStdString(bytes).toHex().toStdString();
}

std::string bytesOfHex(const std::string& hex) {
    return QByteArray::fromHex(hex.c_str()).toStdString();
}

class Processor {
  public:
    Processor() {
        std::signal(SIGILL, [](int) { siglongjmp(s_refused, 1); });
    }
    ~Processor() {
        std::signal(SIGILL, SIG_DFL);
        ::munmap(m_code, kPage);
    }
    Processor(const Processor&) = delete;
    Processor& operator=(const Processor&) = delete;

    /// Empty if it lacks the instruction.
    std::string run(const std::string& code, const SampleState& state) {
        m_code[code.copy(m_code, code.size())] = '\xc3';
        // The operand must be aligned. Its displacement is 1 unless EVEX scales it.
        char* bytes = m_state + (code[0] == '\x62' ? 0 : 63);
        state.bytes.copy(bytes, SampleState::kBytes);
        return execute(bytes) ? std::string(bytes, SampleState::kBytes) : "";
    }

  private:
    bool execute(char* bytes) {
        if (sigsetjmp(s_refused, 1) != 0) {
            return false;
        }
        runOnState(bytes, m_code);
        return true;
    }

    static constexpr std::size_t kPage = 4096;
    static inline sigjmp_buf s_refused;
    alignas(64) char m_state[SampleState::kBytes + 64] = {};
    char* m_code = static_cast<char*>(
        ::mmap(nullptr, kPage, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
};

/// The offset and the bytes of the changed range.
std::string changeText(const std::string& before, const std::string& after) {
    const auto first =
        std::min<std::size_t>(std::ranges::mismatch(before, after).in1 - before.begin(), before.size() - 1);
    const auto end =
        std::size_t(before.rend() - std::mismatch(before.rbegin(), before.rend(), after.rbegin()).first);
    return ' ' + std::to_string(first) + ' ' + hexOf(after.substr(first, std::max(end, first + 1) - first));
}

TEST(VectorForms, AgreeWithTheProcessor) {
    if (!__builtin_cpu_supports("avx512vl") || !__builtin_cpu_supports("avx512bw")) {
        GTEST_SKIP() << "no AVX-512";
    }
    Processor processor;
    std::map<std::string, std::string> faults;
    std::map<std::string, std::string> samples;
    unsigned seed = 0;
    forEachForm([&](std::string code, const Instruction& form) {
        if (!usesVectors(form) || !isModelled(form) ||
            (form.access() != nullptr && form.access()->base != generalRegister(3)) ||
            std::ranges::any_of(form.arguments, [](const Argument& one) {
                return one.kind == Argument::Kind::Register &&
                       SampleState::offsetOf(one.base) == SampleState::kBytes;
            })) {
            return;
        }
        ++seed;
        if (form.arguments.back().kind == Argument::Kind::Immediate) {
            code.back() = char(seed * 37 % (seed % 3 == 0 ? 16 : 256));
        }
        const Instruction one = Decoder().decode(code, 0).value();
        const SampleState states[] = {{one, seed, false}, {one, seed, true}};
        const std::array results{processor.run(code, states[0]), processor.run(code, states[1])};
        if (const std::string fault = results[0].empty() ? "" : faultOf(one, seed, results); !fault.empty()) {
            faults.emplace(one.name, hexOf(code) + ": " + fault);
        }
        if (!results[0].empty() && code[0] == '\x62' &&
            (code[2] & 8) <= (samples.contains(one.name) ? 0 : 8)) {
            samples[one.name] = hexOf(code) + ' ' + std::to_string(seed) +
                                changeText(states[0].bytes, results[0]) +
                                changeText(states[1].bytes, results[1]);
        }
    });
    for (const auto& [name, fault] : faults) {
        ADD_FAILURE() << name << ' ' << fault;
    }
    EXPECT_GT(seed, 8000U);
    if (const char* path = std::getenv("STOPLINE_WRITE_SAMPLES")) {
        std::ofstream file(path);
        std::ranges::for_each(samples,
                              [&file](const auto& one) { file << one.first << ' ' << one.second << '\n'; });
    }
}

TEST(VectorForms, AgreeWithStoredSamples) {
    std::ifstream file(VECTOR_SAMPLES);
    int count = 0;
    unsigned seed = 0;
    for (std::string name, text; file >> name >> text >> seed; ++count) {
        const Instruction one = Decoder().decode(bytesOfHex(text), 0).value();
        std::array results{SampleState(one, seed, false).bytes, SampleState(one, seed, true).bytes};
        for (std::string& result : results) {
            std::size_t offset = 0;
            file >> offset >> text;
            result.replace(offset, text.size() / 2, bytesOfHex(text));
        }
        EXPECT_TRUE(isModelled(one)) << name;
        EXPECT_EQ(faultOf(one, seed, results), "") << name;
    }
    EXPECT_GT(count, 450);
}

/// STOPLINE_SCANNED_FILE names another file, such as OpenBLAS or a native build.
TEST(VectorForms, CoverTheMathLibrary) {
    const char* path = std::getenv("STOPLINE_SCANNED_FILE");
    std::ifstream file(path != nullptr ? path : "/lib/x86_64-linux-gnu/libmvec.so.1");
    const auto read = [&file](std::uint64_t offset, void* to, std::size_t size) {
        file.seekg(std::streamoff(offset)).read(static_cast<char*>(to), std::streamsize(size));
    };
    Elf64_Ehdr header{};
    read(0, &header, sizeof header);
    std::map<std::string, bool> modelled;
    for (std::uint64_t i = 0; i < header.e_shnum; ++i) {
        Elf64_Shdr section{};
        read(header.e_shoff + i * sizeof section, &section, sizeof section);
        std::string code((section.sh_flags & SHF_EXECINSTR) != 0 ? section.sh_size : 0, '\0');
        read(section.sh_offset, code.data(), code.size());
        for (std::size_t at = 0; at < code.size();) {
            const auto one = Decoder().decode(std::string_view(code).substr(at), at);
            ASSERT_TRUE(one) << at;
            if (usesVectors(*one) && !modelled.contains(one->name)) {
                EXPECT_TRUE(modelled[one->name] = isModelled(*one)) << one->name;
            }
            at = one->next;
        }
    }
    EXPECT_GT(modelled.size(), 20U);
}

} // namespace
} // namespace stopline::flow
