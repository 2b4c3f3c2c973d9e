#include "replay/seeker/flow/x86_64/evex_forms.h"
#include "replay/seeker/flow/x86_64/flow_builder.h"
#include "replay/seeker/flow/x86_64/table_errata.h"
#include "tracelib/machine/cycle_detour.h"

#include <capstone.h>

#include <algorithm>
#include <array>
#include <memory>
#include <stdexcept>

namespace stopline::flow {

namespace {

Argument registerArgument(unsigned id) {
    constexpr std::array<std::uint64_t, 4> kSizes{8, 4, 2, 1};
    constexpr std::array<std::array<unsigned, 5>, 8> kLegacy{{
        {X86_REG_RAX, X86_REG_EAX, X86_REG_AX, X86_REG_AL, X86_REG_AH},
        {X86_REG_RDX, X86_REG_EDX, X86_REG_DX, X86_REG_DL, X86_REG_DH},
        {X86_REG_RCX, X86_REG_ECX, X86_REG_CX, X86_REG_CL, X86_REG_CH},
        {X86_REG_RBX, X86_REG_EBX, X86_REG_BX, X86_REG_BL, X86_REG_BH},
        {X86_REG_RSI, X86_REG_ESI, X86_REG_SI, X86_REG_SIL},
        {X86_REG_RDI, X86_REG_EDI, X86_REG_DI, X86_REG_DIL},
        {X86_REG_RBP, X86_REG_EBP, X86_REG_BP, X86_REG_BPL},
        {X86_REG_RSP, X86_REG_ESP, X86_REG_SP, X86_REG_SPL},
    }};
    struct Family {
        unsigned first;
        unsigned count;
        Location at;
        std::uint64_t size;
    };
    constexpr Family kFamilies[] = {{X86_REG_R8, 8, generalRegister(8), 8},
                                    {X86_REG_R8D, 8, generalRegister(8), 4},
                                    {X86_REG_R8W, 8, generalRegister(8), 2},
                                    {X86_REG_R8B, 8, generalRegister(8), 1},
                                    {X86_REG_XMM0, 32, vectorRegister(0), 16},
                                    {X86_REG_YMM0, 32, vectorRegister(0), 32},
                                    {X86_REG_ZMM0, 32, vectorRegister(0), 64},
                                    {X86_REG_K0, 8, kFirstMask, 8},
                                    {X86_REG_EFLAGS, 1, kFlags, 8}};
    for (const Family& family : kFamilies) {
        if (id - family.first < family.count) {
            return {Argument::Kind::Register, family.at + (id - family.first) * kRegisterBytes, family.size};
        }
    }
    for (unsigned number = 0; number < kLegacy.size() && id != X86_REG_INVALID; ++number) {
        const auto form = std::size_t(std::ranges::find(kLegacy[number], id) - kLegacy[number].begin());
        if (form < kSizes.size()) {
            return {Argument::Kind::Register, generalRegister(number), kSizes[form]};
        }
        if (form == kSizes.size()) {
            return {Argument::Kind::Register, generalRegister(number) + 1, 1};
        }
    }
    return {};
}

Argument argumentOf(const cs_x86_op& operand, std::uint64_t next) {
    if (operand.type == X86_OP_REG) {
        return registerArgument(operand.reg);
    }
    if (operand.type == X86_OP_IMM) {
        return {Argument::Kind::Immediate, 0, operand.size, std::uint64_t(operand.imm)};
    }
    return {Argument::Kind::Memory,
            registerArgument(operand.mem.base).base,
            operand.size,
            std::uint64_t(operand.mem.disp) + (operand.mem.base == X86_REG_RIP ? next : 0),
            registerArgument(operand.mem.index).base,
            std::uint64_t(operand.mem.scale),
            operand.mem.segment == X86_REG_FS};
}

Instruction::Branch branchOf(const std::string& name) {
    using enum Instruction::Branch;
    return name == "call"                                      ? Call
           : name == "ret"                                     ? Return
           : name.starts_with('j') || name.starts_with("loop") ? Jump
                                                               : None;
}

Instruction::Flags flagsOf(csh handle, const cs_insn& decoded) {
    using enum Instruction::Flags;
    constexpr std::uint64_t kTests = X86_EFLAGS_TEST_CF | X86_EFLAGS_TEST_PF | X86_EFLAGS_TEST_ZF |
                                     X86_EFLAGS_TEST_SF | X86_EFLAGS_TEST_OF;
    constexpr std::uint64_t kChanges[] = {
        X86_EFLAGS_MODIFY_CF | X86_EFLAGS_RESET_CF | X86_EFLAGS_UNDEFINED_CF,
        X86_EFLAGS_MODIFY_PF | X86_EFLAGS_RESET_PF | X86_EFLAGS_UNDEFINED_PF,
        X86_EFLAGS_MODIFY_AF | X86_EFLAGS_RESET_AF | X86_EFLAGS_UNDEFINED_AF,
        X86_EFLAGS_MODIFY_ZF | X86_EFLAGS_RESET_ZF | X86_EFLAGS_UNDEFINED_ZF,
        X86_EFLAGS_MODIFY_SF | X86_EFLAGS_RESET_SF | X86_EFLAGS_UNDEFINED_SF,
        X86_EFLAGS_MODIFY_OF | X86_EFLAGS_RESET_OF | X86_EFLAGS_UNDEFINED_OF,
    };
    const std::uint64_t effects =
        decoded.mnemonic[0] != 'f' ? decoded.detail->x86.eflags : 0; // or those of the x87 unit
    if (cs_reg_read(handle, &decoded, X86_REG_EFLAGS) || (effects & kTests) != 0) {
        return Read;
    }
    const bool changesAll =
        std::ranges::all_of(kChanges, [effects](std::uint64_t one) { return (effects & one) != 0; });
    return changesAll && cs_reg_write(handle, &decoded, X86_REG_EFLAGS) ? Replaced : Kept;
}

} // namespace

std::uint64_t Instruction::target() const {
    const bool direct = (branch == Branch::Jump || branch == Branch::Call) && !arguments.empty() &&
                        arguments.front().kind == Argument::Kind::Immediate;
    return direct ? arguments.front().constant : 0;
}

Decoder::Decoder() {
    if (cs_open(CS_ARCH_X86, CS_MODE_64, &m_handle) != CS_ERR_OK) {
        throw std::runtime_error("Capstone was built without x86");
    }
    cs_option(m_handle, CS_OPT_DETAIL, CS_OPT_ON);
}

Decoder::~Decoder() {
    cs_close(&m_handle);
}

std::optional<Instruction> Decoder::decode(std::string_view code, std::uint64_t address) const {
    cs_insn* decoded = nullptr;
    if (code.empty() || cs_disasm(m_handle, reinterpret_cast<const std::uint8_t*>(code.data()), code.size(),
                                  address, 1, &decoded) != 1) {
        const std::string wide = widened(code);
        auto instruction = wide.empty() ? std::nullopt : decode(wide, address);
        return instruction && narrow(*instruction, code) ? instruction : std::nullopt;
    }
    const std::unique_ptr<cs_insn, void (*)(cs_insn*)> owner(decoded, [](cs_insn* one) { cs_free(one, 1); });
    const std::string_view mnemonic = decoded->mnemonic;
    const std::string_view operands = decoded->op_str;
    const cs_detail& detail = *decoded->detail;
    Instruction result;
    result.address = address;
    result.next = address + decoded->size;
    result.name = mnemonic.substr(mnemonic.rfind(' ') + 1);
    result.branch = branchOf(result.name);
    result.fallsThrough = result.name != "jmp" && result.branch != Instruction::Branch::Return;
    result.repeated = mnemonic.starts_with("rep") && result.branch == Instruction::Branch::None;
    result.zeroesMasked = operands.find("{z}") != std::string_view::npos;
    const bool masked = operands.find("{k") != std::string_view::npos;
    for (std::size_t i = 0; i < detail.x86.op_count; ++i) {
        Argument argument = argumentOf(detail.x86.operands[i], result.next);
        argument.reads = (detail.x86.operands[i].access & CS_AC_READ) != 0;
        argument.writes = (detail.x86.operands[i].access & CS_AC_WRITE) != 0;
        argument.broadcast =
            operands.find("{1to") != std::string_view::npos; // Capstone 5 leaves avx_bcast unset
        if (masked && i == 1) {
            result.mask = argument.base;
        } else {
            result.arguments.push_back(argument);
        }
    }
    std::transform(detail.regs_read, detail.regs_read + detail.regs_read_count,
                   std::back_inserter(result.implicitReads), registerArgument);
    std::transform(detail.regs_write, detail.regs_write + detail.regs_write_count,
                   std::back_inserter(result.implicitWrites), registerArgument);
    result.flags = flagsOf(m_handle, *decoded);
    correctTableErrors(result);
    return result;
}

Outline outlineOf(std::string_view code) {
    const machine::InstructionShape shape =
        machine::instructionShape({reinterpret_cast<const std::uint8_t*>(code.data()), code.size()});
    Outline outline{shape.length, {{kFlags, 8}, {kFirstMask, 8 * kRegisterBytes}}};
    const auto byteAt = [code](std::size_t offset) { return unsigned{std::uint8_t(code[offset])}; };
    const std::size_t modRm = shape.modRmOffset;
    const std::size_t prefixBytes = shape.length == 0   ? 0
                                    : byteAt(0) == 0x62 ? 4
                                    : byteAt(0) == 0xc4 ? 3
                                    : byteAt(0) == 0xc5 ? 2
                                                        : 0;
    if (prefixBytes == 0 || modRm != prefixBytes + 1) {
        outline.mayWrite = {{kRegisters, vectorRegister(32) - kRegisters}};
        return outline;
    }
    // The opcodes of kmov, the extractions, movd, movmsk and the conversions to integers.
    constexpr unsigned kToGeneral[] = {0x93, 0x14, 0x15, 0x16, 0x17, 0xc5, 0x7e,
                                       0x50, 0xd7, 0x2c, 0x2d, 0x78, 0x79};
    if (std::ranges::count(kToGeneral, byteAt(prefixBytes)) != 0) {
        outline.mayWrite.push_back({kRegisters, 16 * kRegisterBytes});
    }
    if (prefixBytes == 4) {
        const unsigned high = ~byteAt(1);
        outline.mayWrite.push_back(
            {vectorRegister((byteAt(modRm) >> 3 & 7) | (high >> 4 & 8) | (high & 16)), kRegisterBytes});
        outline.mayWrite.push_back(
            {vectorRegister((~byteAt(2) >> 3 & 15) | (~byteAt(3) & 8) << 1), kRegisterBytes});
        if (byteAt(modRm) >> 6 == 3) {
            outline.mayWrite.push_back(
                {vectorRegister((byteAt(modRm) & 7) | (high >> 2 & 24)), kRegisterBytes});
        }
    } else if (const unsigned opcode = byteAt(prefixBytes);
               opcode >> 4 != 9 && opcode >> 4 != 4 && (opcode & ~3U) != 0x30) { // those work on masks
        outline.mayWrite.push_back({vectorRegister(0), 16 * kRegisterBytes});
    }
    return outline;
}

std::uint64_t Decoder::callBefore(std::string_view code, std::uint64_t end) const {
    for (const std::size_t length : {5, 6, 7, 3, 2, 4}) { // the common forms first
        const auto call =
            length < code.size() ? decode(code.substr(code.size() - length), end - length) : std::nullopt;
        if (call && call->branch == Instruction::Branch::Call && call->next == end) {
            // An indirect call also decodes without the prefix that selects r8 to r15.
            const std::string_view start = code.substr(code.size() - length - 1, 2);
            return call->address - (start[0] >= 0x41 && start[0] <= 0x43 && start[1] == '\xff' ? 1 : 0);
        }
    }
    return 0;
}

} // namespace stopline::flow
