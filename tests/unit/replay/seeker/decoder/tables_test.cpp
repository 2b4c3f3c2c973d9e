// Compares the accesses and flags of all opcodes with the tables of Zydis.
#undef emit // Qt's, from the precompiled header

#include "replay/seeker/translation/x86_64/source_instruction.h"

#include <Zydis/Zydis.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>

namespace stopline::translation {
namespace {

/// The bytes before an opcode: each map, mandatory prefix, width and vector length, also with VEX and EVEX.
std::vector<std::string> opcodePrefixes() {
    std::vector<std::string> prefixes;
    for (const std::string legacy : {"", "\x66", "\xf2", "\xf3"}) {
        for (const char* map : {"", "\x0f", "\x0f\x38", "\x0f\x3a"}) {
            prefixes.push_back(legacy + map);
            prefixes.push_back(legacy + '\x48' + map);
        }
    }
    for (int map = 1; map <= 3; ++map) {
        for (const int kind : {0, 1, 2, 3, 0x80, 0x81, 0x82, 0x83}) {
            for (const int length : {0, 4}) {
                prefixes.push_back({'\xc4', char(0xe0 | map), char(0x78 | kind | length)});
            }
            for (const int lengthAndBroadcast : {0, 0x20, 0x40, 0x50}) {
                prefixes.push_back(
                    {'\x62', char(0xf0 | map), char(0x7c | kind), char(8 | lengthAndBroadcast)});
            }
        }
    }
    return prefixes;
}

std::string textOf(const std::string& code) {
    ZydisDisassembledInstruction found{};
    ZydisDisassembleIntel(ZYDIS_MACHINE_MODE_LONG_64, 0, code.data(), code.size(), &found);
    // The text often omits the size of the operands.
    return found.text +
           std::to_string(found.operands[0].size + found.operands[1].size + found.operands[2].size);
}

class DecoderTables : public testing::Test {
  protected:
    DecoderTables() { ZydisDecoderInit(&m_zydis, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64); }

    void compare(const std::string& code) {
        if (!ZYAN_SUCCESS(ZydisDecoderDecodeFull(&m_zydis, code.data(), code.size(), &m_truth, m_operands)) ||
            isForSystems() || hasOddPrefix()) {
            return;
        }
        const auto ours = m_decoder.decode(code, 0);
        if (!ours || ours->next != m_truth.length) {
            return;
        }
        m_code = code.substr(0, m_truth.length);
        m_compared.insert(m_truth.mnemonic);
        compareFlags(ours->flags);
        compareAccess(SourceInstruction::decode(m_decoder, code, 0));
        if (!ours->arguments.empty() && ours->arguments[0].kind == flow::Argument::Kind::Register &&
            flow::isGeneral(ours->arguments[0].base) && m_truth.operand_count_visible > 0 &&
            m_truth.mnemonic != ZYDIS_MNEMONIC_NOP) {
            compareDirection(ours->arguments[0], m_operands[0]);
        }
    }

    std::set<ZydisMnemonic> m_compared;
    std::map<std::string, std::string> m_errors; ///< with an example

  private:
    [[nodiscard]] bool isForSystems() const {
        constexpr ZydisInstructionCategory kCategories[] = {
            ZYDIS_CATEGORY_SYSTEM,     ZYDIS_CATEGORY_VTX, ZYDIS_CATEGORY_SEGOP, ZYDIS_CATEGORY_IO,
            ZYDIS_CATEGORY_IOSTRINGOP, ZYDIS_CATEGORY_CET, ZYDIS_CATEGORY_MPX,   ZYDIS_CATEGORY_UINTR};
        return (m_truth.attributes & ZYDIS_ATTRIB_IS_PRIVILEGED) != 0 ||
               m_truth.meta.branch_type == ZYDIS_BRANCH_TYPE_FAR ||
               std::ranges::count(kCategories, m_truth.meta.category) != 0;
    }

    /// Compilers emit neither prefixes without effect nor the 16-bit state of the x87 unit.
    [[nodiscard]] bool hasOddPrefix() const {
        const std::span prefixes(m_truth.raw.prefixes, m_truth.raw.prefix_count);
        return std::ranges::any_of(prefixes,
                                   [](const auto& one) { return one.type == ZYDIS_PREFIX_TYPE_IGNORED; }) ||
               (m_truth.meta.category == ZYDIS_CATEGORY_X87_ALU && m_truth.operand_width == 16);
    }

    /// Nor do they set bits for the width or the vector length that the instruction ignores.
    [[nodiscard]] bool setsIgnoredBits() const {
        const auto ignores = [this](std::size_t offset, int bits) {
            std::string cleared = m_code;
            cleared[offset] = char(cleared[offset] & ~bits);
            return cleared != m_code && textOf(cleared) == textOf(m_code);
        };
        return m_code[0] == '\x62' ? ignores(2, 0x80) || ignores(3, 0x60)
                                   : m_code[1] == '\x48' && ignores(1, 8);
    }

    void expect(bool holds, const std::string& fact) {
        if (!holds && !setsIgnoredBits()) {
            m_errors.emplace(ZydisMnemonicGetString(m_truth.mnemonic) + (' ' + fact), m_code);
        }
    }

    void compareFlags(flow::Instruction::Flags ours) {
        constexpr auto kAll = ZYDIS_CPUFLAG_CF | ZYDIS_CPUFLAG_PF | ZYDIS_CPUFLAG_AF | ZYDIS_CPUFLAG_ZF |
                              ZYDIS_CPUFLAG_SF | ZYDIS_CPUFLAG_OF;
        const ZydisAccessedFlags& flags = *m_truth.cpu_flags;
        const auto changed = flags.modified | flags.set_0 | flags.set_1 | flags.undefined;
        expect((flags.tested & kAll) == 0 || ours == flow::Instruction::Flags::Read, "reads flags");
        expect((changed & kAll) == kAll || ours != flow::Instruction::Flags::Replaced, "keeps flags");
    }

    void compareDirection(const auto& ours, const ZydisDecodedOperand& operand) {
        constexpr int kDependsOnOldValue = ZYDIS_OPERAND_ACTION_MASK_READ | ZYDIS_OPERAND_ACTION_CONDWRITE;
        expect(ours.writes == ((operand.actions & ZYDIS_OPERAND_ACTION_MASK_WRITE) != 0),
               ours.writes ? "does not write" : "writes");
        expect(ours.reads || (operand.actions & ZYDIS_OPERAND_ACTION_MASK_READ) == 0, "reads");
        expect(!ours.reads || (operand.actions & kDependsOnOldValue) != 0, "does not read");
    }

    /// A check of too few bytes can miss an error, but reports no false one.
    void compareAccess(const SourceInstruction& ours) {
        if (ours.accessBytes == 0 || !ours.memory) {
            return;
        }
        const std::span operands(m_operands, m_truth.operand_count);
        const auto memory =
            std::ranges::find(operands, ZYDIS_OPERAND_TYPE_MEMORY, &ZydisDecodedOperand::type);
        expect(memory != operands.end(), "has no access");
        if (memory != operands.end()) {
            compareDirection(ours, *memory);
            expect(ours.accessBytes <= memory->size / 8U &&
                       ours.memory->displacement - std::int64_t(ours.memory->relative ? ours.next() : 0) ==
                           memory->mem.disp.value,
                   "has " + std::to_string(memory->size / 8) + " bytes, not " +
                       std::to_string(ours.accessBytes));
        }
    }

    std::string m_code;
    flow::Decoder m_decoder;
    ZydisDecoder m_zydis{};
    ZydisDecodedInstruction m_truth{};
    ZydisDecodedOperand m_operands[ZYDIS_MAX_OPERAND_COUNT] = {};
};

TEST_F(DecoderTables, AgreeWithZydis) {
    constexpr int kMemory = 0x43; // [rbx + one byte]
    constexpr int kRegister = 0xc3;
    for (const std::string& prefix : opcodePrefixes()) {
        for (int opcode = 0; opcode < 256; ++opcode) {
            for (int extension = 0; extension < 8; ++extension) {
                for (const int operand : {kMemory, kRegister}) {
                    compare(prefix + char(opcode) + char(operand | extension << 3) + std::string(8, '\2'));
                }
            }
        }
    }
    EXPECT_GT(m_compared.size(), 1000U);
    for (const auto& [error, code] : m_errors) {
        ADD_FAILURE() << error << ": " << testing::PrintToString(code);
    }
}

} // namespace
} // namespace stopline::translation
