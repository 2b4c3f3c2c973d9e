#ifdef __aarch64__ // the linter reads this file on other processors too

#include "gdbmi/base/processor/restoration.h"

#include "gdbmi/base/processor/aarch64/layout.h"
#include "gdbmi/base/processor/thread_state.h"

#include <algorithm>
#include <span>
#include <sys/auxv.h>
#include <sys/prctl.h>

namespace stopline::processor {

namespace {

/// The bits of AT_HWCAP and AT_HWCAP2, with the names of /proc/cpuinfo. Those without a name add no
/// instructions.
// clang-format off
constexpr std::string_view kCapabilities[] = {
    "fp", "asimd", "", "aes", "pmull", "sha1", "sha2", "crc32", "atomics", "fphp", "asimdhp", "", "asimdrdm",
    "jscvt", "fcma", "lrcpc", "dcpop", "sha3", "sm3", "sm4", "asimddp", "sha512", "sve", "asimdfhm", "", "",
    "ilrcpc", "flagm", "", "sb", "paca", "pacg"};
constexpr std::string_view kMoreCapabilities[] = {
    "dcpodp", "sve2", "sveaes", "svepmull", "svebitperm", "svesha3", "svesm4", "flagm2", "frint", "svei8mm",
    "svef32mm", "svef64mm", "svebf16", "i8mm", "bf16", "", "rng", "", "mte", "", "", "", "", "sme", "", "", "",
    "", "", "", "", "", "", "", "cssc", "", "sve2p1", "sme2", "", "", "", "", "", "mops", "hbc"};
// clang-format on

void addCapabilities(std::span<const std::string_view> names, Word bits, std::vector<std::string>& found) {
    for (std::size_t bit = 0; bit < names.size(); ++bit) {
        if (!names[bit].empty() && (bits >> bit & 1) != 0) {
            found.emplace_back(names[bit]);
        }
    }
}

std::string nameOfPages() {
    return "pages of " + std::to_string(machine::pageBytes() >> 10) + " KiB";
}

/// The same keys give other signatures with another cipher. The kernel emulates these instructions.
std::string nameOfPointerCipher() {
    constexpr Word kQarma5 = 0xf << 4;  // in ID_AA64ISAR1_EL1
    constexpr Word kQarma3 = 0xf << 12; // in ID_AA64ISAR2_EL1
    Word first = 0;
    Word second = 0;
    asm("mrs %0, s3_0_c0_c6_1; mrs %1, s3_0_c0_c6_2" : "=r"(first), "=r"(second));
    if ((first & kQarma5) != 0) {
        return "QARMA5";
    }
    return (second & kQarma3) != 0 ? "QARMA3" : "its maker's cipher";
}

std::string bytesOf(Instruction one) {
    return {reinterpret_cast<const char*>(&one), sizeof one};
}

} // namespace

const std::string_view kSystemCall{"\x01\0\0\xd4", sizeof(Instruction)};
const unsigned kFlagsOfSystemCall = 7; // it leaves none, but the kernel shows a tracer another value there
const std::string_view kVdsoPrefix = "__kernel_";
const std::string_view kVdsoSignalReturn{"\x68\x11\x80\xd2\x01\0\0\xd4", 2 * sizeof(Instruction)};

Features features() {
    Features found{{machine::kProcessorName, nameOfPages()}, {}};
    addCapabilities(kCapabilities, ::getauxval(AT_HWCAP), found.instructions);
    addCapabilities(kMoreCapabilities, ::getauxval(AT_HWCAP2), found.instructions);
    if (hasPointerKeys()) {
        found.instructions.push_back("pointer authentication with " + nameOfPointerCipher());
    }
    if (const int length = ::prctl(PR_SVE_GET_VL); length >= 0) {
        found.registers.push_back("SVE of " + std::to_string((length & PR_SVE_VL_LEN_MASK) * 8) + " bits");
    }
    return found;
}

bool hasLayoutOf(const std::vector<std::string>& instructions) {
    return instructions.size() >= 2 && instructions[0] == machine::kProcessorName &&
           instructions[1] == nameOfPages();
}

std::string systemCallFunction(long number) {
    constexpr Instruction kMoveToX8 = 0xd2800008;
    return bytesOf(kMoveToX8 | Instruction(number) << 5).append(kSystemCall) +
           bytesOf(machine::kReturnOpcode);
}

void prepareSystemCall(Registers& registers, Word pc, long number, const std::array<Word, 6>& arguments) {
    std::ranges::copy(arguments, registers.words);
    registers.words[kCallNumberAt] = Word(number);
    registers.setPc(pc);
}

long systemCallResult(const Registers& registers) {
    return long(registers.words[0]);
}

void prepareEntry(Registers& registers, Word function, Word argument, Word stack, Word threadPointer) {
    constexpr Word kAlignment = 16;
    registers.words[0] = argument;
    registers.words[kLinkAt] = 0;
    registers.words[kStackAt] = (stack - sizeof(Word)) / kAlignment * kAlignment;
    registers.words[kThreadPointerAt] = threadPointer;
    registers.setPc(function);
}

} // namespace stopline::processor

#endif
