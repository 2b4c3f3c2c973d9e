#include "replay/seeker/mechanisms/flow/x86_64/encoding.h"
#include "replay/seeker/mechanisms/flow/x86_64/flow_builder.h"

#include <Zydis/Zydis.h>

#include <algorithm>
#include <span>

namespace stopline::flow {

namespace {

constexpr ZydisMachineMode kLongMode = ZYDIS_MACHINE_MODE_LONG_64;
constexpr ZydisBroadcastMode kNoBroadcast{}; // Zydis 4 and 5 name it differently
constexpr ZydisAccessedFlagsMask kConditionFlags = ZYDIS_CPUFLAG_CF | ZYDIS_CPUFLAG_PF | ZYDIS_CPUFLAG_AF |
                                                   ZYDIS_CPUFLAG_ZF | ZYDIS_CPUFLAG_SF | ZYDIS_CPUFLAG_OF;

template <typename Value>
bool isAmong(Value value, std::initializer_list<Value> all) {
    return std::ranges::find(all, value) != all.end();
}

Location locationOf(ZydisRegister reg) {
    constexpr unsigned kDwarfNumbers[] = {0, 2, 1, 3, 7, 6, 4, 5, 8, 9, 10, 11, 12, 13, 14, 15};
    const auto numberOf = [](ZydisRegister one) { return unsigned(std::uint8_t(ZydisRegisterGetId(one))); };
    switch (ZydisRegisterGetClass(reg)) {
    case ZYDIS_REGCLASS_GPR8:
    case ZYDIS_REGCLASS_GPR16:
    case ZYDIS_REGCLASS_GPR32:
    case ZYDIS_REGCLASS_GPR64:
        return generalRegister(kDwarfNumbers[numberOf(ZydisRegisterGetLargestEnclosing(kLongMode, reg))]) +
               (reg >= ZYDIS_REGISTER_AH && reg <= ZYDIS_REGISTER_BH ? 1 : 0);
    case ZYDIS_REGCLASS_XMM:
    case ZYDIS_REGCLASS_YMM:
    case ZYDIS_REGCLASS_ZMM:
        return vectorRegister(numberOf(reg));
    case ZYDIS_REGCLASS_MASK:
        return kFirstMask + numberOf(reg) * kRegisterBytes;
    default:
        return 0;
    }
}

/// Zydis 5 decodes APX, but we model neither its 32 registers nor its new operand forms.
bool usesApx([[maybe_unused]] const ZydisDecodedInstruction& decoded) {
#ifdef ZYDIS_ATTRIB_HAS_REX2
    return (decoded.attributes & (ZYDIS_ATTRIB_HAS_REX2 | ZYDIS_ATTRIB_HAS_EEVEX)) != 0 ||
           decoded.apx.uses_egpr != 0 || decoded.meta.isa_ext == ZYDIS_ISA_EXT_APXEVEX;
#else
    return false;
#endif
}

bool onlyNamesMemory(const ZydisDecodedInstruction& decoded) {
    return decoded.mnemonic == ZYDIS_MNEMONIC_CLFLUSH ||
           isAmong(decoded.meta.category,
                   {ZYDIS_CATEGORY_NOP, ZYDIS_CATEGORY_WIDENOP, ZYDIS_CATEGORY_PREFETCH,
                    ZYDIS_CATEGORY_PREFETCHWT1, ZYDIS_CATEGORY_CLFLUSHOPT, ZYDIS_CATEGORY_CLWB,
                    ZYDIS_CATEGORY_CLDEMOTE, ZYDIS_CATEGORY_MPX});
}

/// Permutations and the like read their whole operand, whatever the mask is.
bool ignoresMaskWhenReading(const ZydisDecodedInstruction& decoded) {
    return isAmong(decoded.meta.exception_class,
                   {ZYDIS_EXCEPTION_CLASS_E1NF, ZYDIS_EXCEPTION_CLASS_E2NF, ZYDIS_EXCEPTION_CLASS_E3NF,
                    ZYDIS_EXCEPTION_CLASS_E4NF, ZYDIS_EXCEPTION_CLASS_E5NF, ZYDIS_EXCEPTION_CLASS_E6NF,
                    ZYDIS_EXCEPTION_CLASS_E9NF, ZYDIS_EXCEPTION_CLASS_E10NF, ZYDIS_EXCEPTION_CLASS_E11NF});
}

Argument argumentOf(const ZydisDecodedInstruction& decoded, const ZydisDecodedOperand& operand,
                    std::uint64_t next) {
    const bool isUsed = !onlyNamesMemory(decoded);
    Argument one{.size = operand.size / 8U,
                 .usedBytes = std::uint16_t(operand.size / 8),
                 .elementBytes = std::uint16_t(operand.element_size / 8),
                 .reads = isUsed && (operand.actions & ZYDIS_OPERAND_ACTION_MASK_READ) != 0,
                 .writes = isUsed && (operand.actions & ZYDIS_OPERAND_ACTION_MASK_WRITE) != 0};
    if (operand.type == ZYDIS_OPERAND_TYPE_REGISTER) {
        one.base = locationOf(operand.reg.value);
        one.size = one.base != 0 ? ZydisRegisterGetWidth(kLongMode, operand.reg.value) / 8U : 0;
    } else if (operand.type == ZYDIS_OPERAND_TYPE_MEMORY) {
        const ZydisDecodedOperandMem& memory = operand.mem;
        const auto displacement = std::uint64_t(memory.disp.value);
        one.kind = Argument::Kind::Memory;
        one.base = locationOf(memory.base);
        if (memory.base == ZYDIS_REGISTER_RIP) {
            one.constant = displacement + next;
        } else if (memory.base == ZYDIS_REGISTER_EIP) {
            one.constant = std::uint32_t(displacement + next);
        } else {
            one.constant = displacement;
        }
        one.index = locationOf(memory.index);
        one.scale = std::max<std::uint64_t>(memory.scale, 1);
        one.threadLocal = memory.segment == ZYDIS_REGISTER_FS;
        one.broadcast = decoded.avx.broadcast.mode != kNoBroadcast && decoded.avx.broadcast.is_static == 0;
    } else {
        const bool fillsHalf = decoded.mnemonic == ZYDIS_MNEMONIC_MOV && decoded.operand_width == 32;
        one.kind = Argument::Kind::Immediate;
        if (operand.imm.is_relative != 0) {
            one.constant = next + operand.imm.value.u;
        } else if (fillsHalf) {
            one.constant = std::uint32_t(operand.imm.value.u);
        } else {
            one.constant = operand.imm.value.u;
        }
    }
    return one;
}

void addArguments(const ZydisDecodedInstruction& decoded, std::span<const ZydisDecodedOperand> operands,
                  Instruction& result) {
    for (const ZydisDecodedOperand& operand : operands) {
        const Argument one = argumentOf(decoded, operand, result.next);
        if (operand.encoding == ZYDIS_OPERAND_ENCODING_MASK) {
            result.mask = one.base != kFirstMask ? one.base : 0;
        } else if (operand.visibility != ZYDIS_OPERAND_VISIBILITY_HIDDEN ||
                   (decoded.meta.category == ZYDIS_CATEGORY_STRINGOP && operand.id < 2)) {
            result.arguments.push_back(one);
        } else if (one.kind == Argument::Kind::Register && one.base != 0) {
            result.implicitReads.insert(result.implicitReads.end(), one.reads ? 1 : 0, one);
            result.implicitWrites.insert(result.implicitWrites.end(), one.writes ? 1 : 0, one);
        }
    }
}

void addFlags(const ZydisDecodedInstruction& decoded, Instruction& result) {
    using enum Instruction::Flags;
    const ZydisAccessedFlags& flags = *decoded.cpu_flags;
    const auto changed = (flags.modified | flags.set_0 | flags.set_1 | flags.undefined) & kConditionFlags;
    const bool reads = (flags.tested & kConditionFlags) != 0 ||
                       isAmong(decoded.meta.category, {ZYDIS_CATEGORY_SYSCALL, ZYDIS_CATEGORY_INTERRUPT});
    const bool hasCount = result.repeated || decoded.meta.category == ZYDIS_CATEGORY_SHIFT; // it can be 0
    if (reads) {
        result.flags = Read;
    } else if (changed == kConditionFlags && !hasCount) {
        result.flags = Replaced;
    } else {
        result.flags = Kept;
    }
    if (reads) {
        result.implicitReads.push_back({.base = kFlags, .size = 8, .reads = true});
    }
    if (changed != 0) {
        result.implicitWrites.push_back({.base = kFlags, .size = 8, .writes = true});
    }
}

std::optional<Lanes> lanesOf(const ZydisDecodedInstruction& decoded, const Instruction& instruction) {
    const Argument* memory = instruction.access();
    if (memory == nullptr || memory->elementBytes == 0) {
        return std::nullopt;
    }
    const std::vector<Argument>& arguments = instruction.arguments;
    Lanes lanes{instruction.mask, memory->size / memory->elementBytes, memory->elementBytes,
                memory->elementBytes};
    if (isVector(memory->index)) {
        lanes.indexBytes = decoded.opcode % 2 == 0 ? 4 : 8;
        lanes.count = instruction.vectorBytes / std::max(lanes.bytes, lanes.indexBytes);
        lanes.mask = lanes.mask != 0 ? lanes.mask : arguments.back().base;
        lanes.stride = 0;
    } else if (instruction.name.find("maskmov") != std::string::npos) {
        lanes.mask = arguments.at(1).base;
        lanes.stride = lanes.bytes =
            instruction.name.ends_with("pd") || instruction.name.ends_with('q') ? 8 : 4;
        lanes.count = memory->size / lanes.bytes;
    } else if (instruction.mask == 0 || (!memory->writes && ignoresMaskWhenReading(decoded))) {
        return std::nullopt;
    } else if (decoded.avx.broadcast.mode != kNoBroadcast) {
        const std::uint64_t result = isVector(arguments.front().base) ? arguments.front().elementBytes : 0;
        lanes = {lanes.mask, instruction.vectorBytes / std::max(lanes.bytes, result), memory->size};
    }
    lanes.isPacked = isAmong(decoded.meta.category, {ZYDIS_CATEGORY_COMPRESS, ZYDIS_CATEGORY_EXPAND});
    return lanes;
}

Encoding encodingOf(const ZydisDecodedInstruction& decoded) {
    const auto has = [&decoded](ZydisInstructionAttributes attribute) {
        return (decoded.attributes & attribute) != 0;
    };
    const ZydisDecodedInstructionRaw& raw = decoded.raw;
    const bool isLegacy = decoded.encoding == ZYDIS_INSTRUCTION_ENCODING_LEGACY;
    const auto rex = isLegacy && has(ZYDIS_ATTRIB_HAS_REX) ? raw.rex : ZydisDecodedInstructionRawRex{};
    const bool rmIsMemory = has(ZYDIS_ATTRIB_HAS_MODRM) && raw.modrm.mod != 3;
    int opcode = -1;
    if (isLegacy && decoded.opcode_map <= ZYDIS_OPCODE_MAP_0F) {
        opcode = decoded.opcode | (decoded.opcode_map == ZYDIS_OPCODE_MAP_0F ? Encoding::kTwoByteMap : 0);
    }
    std::uint8_t segment = 0;
    if (has(ZYDIS_ATTRIB_HAS_SEGMENT_FS)) {
        segment = 0x64;
    } else if (has(ZYDIS_ATTRIB_HAS_SEGMENT_GS)) {
        segment = 0x65;
    }
    return {.opcodeOffset = raw.prefix_count,
            .modRmOffset = has(ZYDIS_ATTRIB_HAS_MODRM) ? raw.modrm.offset : 0U,
            .opcode = opcode,
            .regField = std::uint8_t(raw.modrm.reg | rex.R << 3),
            .rmField = std::uint8_t(raw.modrm.rm | rex.B << 3),
            .segment = segment,
            .rmIsMemory = rmIsMemory,
            .isRelative = rmIsMemory && raw.modrm.mod == 0 && raw.modrm.rm == 5,
            .wide = rex.W != 0,
            .repeats = has(ZYDIS_ATTRIB_HAS_REP | ZYDIS_ATTRIB_HAS_REPE),
            .isLocked = has(ZYDIS_ATTRIB_HAS_LOCK) || (rmIsMemory && decoded.mnemonic == ZYDIS_MNEMONIC_XCHG),
            .shortOperand = decoded.operand_width == 16,
            .shortAddress = decoded.address_width != 64};
}

Instruction::Branch branchOf(const std::string& name) {
    using enum Instruction::Branch;
    if (name == "call") {
        return Call;
    }
    if (name == "ret") {
        return Return;
    }
    if (name.starts_with('j') || name.starts_with("loop")) {
        return Jump;
    }
    return None;
}

} // namespace

std::uint64_t Instruction::target() const {
    const bool direct = (branch == Branch::Jump || branch == Branch::Call) && !arguments.empty() &&
                        arguments.front().kind == Argument::Kind::Immediate;
    return direct ? arguments.front().constant : 0;
}

const Argument* Instruction::access() const {
    const auto found = std::ranges::find(arguments, Argument::Kind::Memory, &Argument::kind);
    return found != arguments.end() && (found->reads || found->writes) ? &*found : nullptr;
}

std::optional<Instruction> Decoder::decode(std::string_view code, std::uint64_t address,
                                           Encoding* encoding) const {
    ZydisDecoder decoder;
    ZydisDecodedInstruction decoded;
    ZydisDecodedOperand operands[ZYDIS_MAX_OPERAND_COUNT];
    if (!ZYAN_SUCCESS(ZydisDecoderInit(&decoder, kLongMode, ZYDIS_STACK_WIDTH_64)) ||
        !ZYAN_SUCCESS(ZydisDecoderDecodeFull(&decoder, code.data(), code.size(), &decoded, operands)) ||
        usesApx(decoded) ||
        isAmong(decoded.meta.isa_ext, {ZYDIS_ISA_EXT_KNC, ZYDIS_ISA_EXT_KNCE, ZYDIS_ISA_EXT_KNCV})) {
        return std::nullopt;
    }
    Instruction result;
    result.address = address;
    result.next = address + decoded.length;
    result.name = ZydisMnemonicGetString(decoded.mnemonic);
    result.branch = branchOf(result.name);
    result.fallsThrough = result.name != "jmp" && result.branch != Instruction::Branch::Return;
    result.repeated =
        (decoded.attributes & (ZYDIS_ATTRIB_HAS_REP | ZYDIS_ATTRIB_HAS_REPE | ZYDIS_ATTRIB_HAS_REPNE)) != 0;
    result.zeroesMasked =
        isAmong(decoded.avx.mask.mode, {ZYDIS_MASK_MODE_ZEROING, ZYDIS_MASK_MODE_CONTROL_ZEROING});
    result.vectorBytes = std::max(decoded.avx.vector_length / 8U, 16U);
    addArguments(decoded, {operands, decoded.operand_count}, result);
    addFlags(decoded, result);
    result.lanes = lanesOf(decoded, result);
    if (encoding != nullptr) {
        *encoding = encodingOf(decoded);
    }
    return result;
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
