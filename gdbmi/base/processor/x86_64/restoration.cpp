#include "gdbmi/base/processor/restoration.h"

#include <cpuid.h>
#include <sys/reg.h>

namespace stopline::processor {

namespace {

enum CpuidWord : std::uint8_t { Eax, Ebx, Ecx, Edx };

struct CpuidFlag {
    const char* name; ///< as in /proc/cpuinfo
    unsigned leaf;
    unsigned subleaf;
    CpuidWord word;
    unsigned bit;

    [[nodiscard]] bool isSet() const {
        std::array<unsigned, 4> words{};
        return __get_cpuid_count(leaf, subleaf, &words[Eax], &words[Ebx], &words[Ecx], &words[Edx]) != 0 &&
               (words[word] >> bit & 1) != 0;
    }
};

constexpr unsigned kExtendedLeaf = 0x80000001;
// clang-format off
constexpr CpuidFlag kInstructionFlags[] = {
    {"pni", 1, 0, Ecx, 0}, {"pclmulqdq", 1, 0, Ecx, 1}, {"ssse3", 1, 0, Ecx, 9}, {"fma", 1, 0, Ecx, 12},
    {"cx16", 1, 0, Ecx, 13}, {"sse4_1", 1, 0, Ecx, 19}, {"sse4_2", 1, 0, Ecx, 20}, {"movbe", 1, 0, Ecx, 22},
    {"popcnt", 1, 0, Ecx, 23}, {"aes", 1, 0, Ecx, 25}, {"xsave", 1, 0, Ecx, 26}, {"avx", 1, 0, Ecx, 28},
    {"f16c", 1, 0, Ecx, 29}, {"rdrand", 1, 0, Ecx, 30}, {"bmi1", 7, 0, Ebx, 3}, {"avx2", 7, 0, Ebx, 5},
    {"bmi2", 7, 0, Ebx, 8}, {"rtm", 7, 0, Ebx, 11}, {"avx512f", 7, 0, Ebx, 16}, {"avx512dq", 7, 0, Ebx, 17},
    {"rdseed", 7, 0, Ebx, 18}, {"adx", 7, 0, Ebx, 19}, {"avx512ifma", 7, 0, Ebx, 21},
    {"avx512pf", 7, 0, Ebx, 26}, {"avx512er", 7, 0, Ebx, 27}, {"avx512cd", 7, 0, Ebx, 28},
    {"sha_ni", 7, 0, Ebx, 29}, {"avx512bw", 7, 0, Ebx, 30}, {"avx512vl", 7, 0, Ebx, 31},
    {"avx512vbmi", 7, 0, Ecx, 1}, {"avx512_vbmi2", 7, 0, Ecx, 6}, {"gfni", 7, 0, Ecx, 8},
    {"vaes", 7, 0, Ecx, 9}, {"vpclmulqdq", 7, 0, Ecx, 10}, {"avx512_vnni", 7, 0, Ecx, 11},
    {"avx512_bitalg", 7, 0, Ecx, 12}, {"avx512_vpopcntdq", 7, 0, Ecx, 14}, {"amx_bf16", 7, 0, Edx, 22},
    {"avx512_fp16", 7, 0, Edx, 23}, {"amx_tile", 7, 0, Edx, 24}, {"amx_int8", 7, 0, Edx, 25},
    {"avx_vnni", 7, 1, Eax, 4}, {"avx512_bf16", 7, 1, Eax, 5}, {"xsavec", 13, 1, Eax, 1},
    {"abm", kExtendedLeaf, 0, Ecx, 5}, {"sse4a", kExtendedLeaf, 0, Ecx, 6}, {"xop", kExtendedLeaf, 0, Ecx, 11},
    {"fma4", kExtendedLeaf, 0, Ecx, 16}, {"rdtscp", kExtendedLeaf, 0, Edx, 27}};
// clang-format on
constexpr CpuidFlag kKernelSavesState{"osxsave", 1, 0, Ecx, 27};

/// The bits of XCR0 whose registers glibc's lazy binding saves.
constexpr std::pair<const char*, unsigned> kRegisterStates[] = {
    {"AVX", 2}, {"MPX", 3}, {"AVX-512", 5}, {"APX", 19}};

[[gnu::target("xsave")]] Word enabledStates() {
    return kKernelSavesState.isSet() ? Word(__builtin_ia32_xgetbv(0)) : 0;
}

} // namespace

const std::string_view kSystemCall = "\x0f\x05";
const unsigned kFlagsOfSystemCall = 11;
const std::string_view kVdsoPrefix = "__vdso_", kVdsoSignalReturn;

Features features() {
    Features found{{machine::kProcessorName}, {}};
    for (const CpuidFlag& flag : kInstructionFlags) {
        if (flag.isSet()) {
            found.instructions.emplace_back(flag.name);
        }
    }
    for (const auto& [name, bit] : kRegisterStates) {
        if ((enabledStates() >> bit & 1) != 0) {
            found.registers.emplace_back(name);
        }
    }
    return found;
}

bool hasLayoutOf(const std::vector<std::string>& instructions) {
    return instructions.empty() || instructions.front().starts_with("x86-");
}

std::string systemCallFunction(long number) {
    const auto value = static_cast<std::int32_t>(number);
    return std::string("\xb8") // mov eax
        .append(reinterpret_cast<const char*>(&value), sizeof value)
        .append(kSystemCall)
        .append("\xc3");
}

void prepareSystemCall(Registers& registers, Word pc, long number, const std::array<Word, 6>& arguments) {
    constexpr std::array kArguments{RDI, RSI, RDX, R10, R8, R9};
    for (std::size_t i = 0; i < kArguments.size(); ++i) {
        registers.words[kArguments[i]] = arguments[i];
    }
    registers.words[RAX] = Word(number);
    registers.words[ORIG_RAX] = ~Word{0}; // the kernel must not restart the previous call
    registers.setPc(pc);
}

long systemCallResult(const Registers& registers) {
    return long(registers.words[RAX]);
}

void prepareEntry(Registers& registers, Word function, Word argument, Word stack, Word threadPointer) {
    registers.words[RDI] = argument;
    registers.words[RSP] = stack - sizeof(Word); // aligned as after a call
    registers.words[FS_BASE] = threadPointer;
    registers.words[ORIG_RAX] = ~Word{0};
    registers.setPc(function);
}

} // namespace stopline::processor
