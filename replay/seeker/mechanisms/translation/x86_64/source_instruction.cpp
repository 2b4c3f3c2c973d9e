#include "replay/seeker/mechanisms/translation/x86_64/source_instruction.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <algorithm>
#include <bit>

namespace stopline::translation {

namespace {

using Flow = SourceInstruction::Flow;
using Names = std::initializer_list<std::string_view>;

constexpr int kVex2 = 0xc5;
constexpr int kVex3 = 0xc4;
constexpr int kEvex = 0x62;

bool startsWithAny(std::string_view name, Names prefixes) {
    return std::ranges::any_of(prefixes, [name](std::string_view one) { return name.starts_with(one); });
}

std::int64_t signedAt(std::string_view bytes, std::size_t offset, std::size_t size) {
    std::int32_t value = 0;
    bytes.copy(reinterpret_cast<char*>(&value), size, offset);
    return size == 1 ? std::int8_t(value) : value;
}

Register registerAt(flow::Location at) {
    return flow::isGeneral(at) ? fromDwarf(unsigned((at - flow::kRegisters) / flow::kRegisterBytes))
                               : NoRegister;
}

Flow flowOf(const SourceInstruction& one, const flow::Instruction& decoded) {
    const bool isDirect = one.modRmOffset == 0;
    const bool isFar = (one.opcode == 0xff && one.regField % 2 == 1) || (one.opcode | 1) == 0xcb;
    switch (decoded.branch) {
    case flow::Instruction::Branch::Jump:
        if (decoded.fallsThrough) {
            return one.opcode >> 2 == 0xe0 >> 2 ? Flow::CountBranch : Flow::Branch;
        }
        if (isFar) {
            return Flow::Unknown;
        }
        return isDirect ? Flow::Jump : Flow::IndirectJump;
    case flow::Instruction::Branch::Call:
        if (isFar) {
            return Flow::Unknown;
        }
        return isDirect ? Flow::Call : Flow::IndirectCall;
    case flow::Instruction::Branch::Return:
        return isFar ? Flow::Unknown : Flow::Return;
    case flow::Instruction::Branch::None:
        break;
    }
    if (decoded.name == "syscall") {
        return Flow::SystemCall;
    }
    if (startsWithAny(decoded.name, {"ud2", "hlt"})) {
        return Flow::Halt;
    }
    if (startsWithAny(decoded.name, {"iret", "xbegin"})) {
        return Flow::Unknown;
    }
    return Flow::Plain;
}

/// The target of a jump may read the flags, but they do not pass from one function to another.
SourceInstruction::Flags flagsOf(const flow::Instruction& decoded) {
    using Branch = flow::Instruction::Branch;
    if (decoded.branch == Branch::None) {
        return decoded.flags;
    }
    if (decoded.branch == Branch::Jump) {
        return SourceInstruction::Flags::Read;
    }
    return SourceInstruction::Flags::Replaced;
}

void findAccess(SourceInstruction& one, const flow::Instruction& decoded) {
    const flow::Argument* operand = decoded.access();
    if (operand == nullptr || !one.memory || one.segment != 0 || decoded.name == "pop" ||
        (!one.memory->relative && one.memory->displacement > INT32_MAX - 64) ||
        startsWithAny(decoded.name, {"xsave", "xrstor", "fxsave", "fxrstor", "bt"})) {
        return;
    }
    one.isUnchecked = one.shortAddress || operand->size == 0;
    if (one.isUnchecked) {
        return;
    }
    one.lanes = decoded.lanes;
    one.laneIndices = operand->index;
    one.accessBytes = one.lanes ? 0 : std::bit_floor(std::min<std::uint64_t>(operand->size, 64));
    one.writes = operand->writes;
    one.reads = one.lanes ? !one.writes : operand->reads;
    one.assumesNoAlignment = startsWithAny(decoded.name, {"movup", "movdqu", "vmovup", "vmovdqu"});
}

void findOperands(SourceInstruction& one, const flow::Instruction& decoded) {
    if (one.modRmOffset != 0) {
        one.reg = Register(one.regField);
        one.direct = one.rmIsMemory ? NoRegister : Register(one.rmField);
    }
    for (const flow::Argument& argument : decoded.arguments) {
        const Register base = registerAt(argument.base);
        const Register index = registerAt(argument.index);
        one.usedRegisters |= std::uint16_t(1U << base | 1U << index);
        one.namesHighByte = one.namesHighByte || argument.base % flow::kRegisterBytes != 0;
        if (argument.kind == flow::Argument::Kind::Memory && one.rmIsMemory) {
            one.memory = {base,        std::int64_t(argument.constant),
                          index,       std::uint8_t(std::countr_zero(argument.scale)),
                          one.segment, one.isRelative};
        }
    }
    const std::string_view name = decoded.name;
    one.takesFromVector = (name.ends_with("movd") || name.ends_with("movq")) &&
                          flow::isGeneral(decoded.arguments.front().base) &&
                          flow::isVector(decoded.arguments.back().base);
}

} // namespace

SourceInstruction SourceInstruction::decode(const flow::Decoder& decoder, std::string_view code,
                                            std::uint64_t address) {
    SourceInstruction one;
    one.address = address;
    const auto decoded = decoder.decode(code, address, &one);
    if (!decoded) {
        return one;
    }
    one.bytes = code.substr(0, decoded->next - address);
    one.flow = flowOf(one, *decoded);
    one.target = one.flow == Flow::Return && !decoded->arguments.empty() ? decoded->arguments.front().constant
                                                                         : decoded->target();
    one.flags = flagsOf(*decoded);
    findOperands(one, *decoded);
    findAccess(one, *decoded);
    const bool entersDetour = one.isRelative && one.flow == Flow::IndirectJump;
    if (one.shortAddress && one.memory && !entersDetour && (one.isRelative || one.flow != Flow::Plain)) {
        one.flow = Flow::Unknown;
    }
    one.isUnchecked = one.isUnchecked && !entersDetour;
    return one;
}

std::int64_t SourceInstruction::immediate(std::size_t size) const {
    return signedAt(bytes, bytes.size() - size, size);
}

std::string SourceInstruction::basedOn(Register base) const {
    STOPLINE_ASSERT(memory && memory->relative && (base & 7) != Rsp, "the operand keeps its length");
    std::string copy = bytes;
    copy[modRmOffset] = char(0x80 | (copy[modRmOffset] & 0x38) | (base & 7));
    copy.replace(modRmOffset + 1, 4, 4, '\0');
    const int high = base >> 3;
    const int first = std::uint8_t(copy[opcodeOffset]);
    if (first == kVex2) {
        const int fields = std::uint8_t(copy[opcodeOffset + 1]);
        copy.replace(opcodeOffset, 2,
                     {char(kVex3), char((fields & 0x80) | 0x41 | (1 - high) << 5), char(fields & 0x7f)});
    } else if (first == kVex3 || first == kEvex) {
        copy[opcodeOffset + 1] = char((copy[opcodeOffset + 1] & ~0x20) | (1 - high) << 5);
    } else if (opcodeOffset != 0 && copy[opcodeOffset - 1] >> 4 == 4) {
        copy[opcodeOffset - 1] = char((copy[opcodeOffset - 1] & ~1) | high);
    } else if (high != 0) {
        copy.insert(opcodeOffset, 1, '\x41');
    }
    return copy;
}

std::uint64_t frameBytesOf(std::string_view function) {
    constexpr int kSubtract = 5;
    constexpr int kAnd = 4;
    std::int64_t pushed = 0;
    std::int64_t reserved = 0;
    std::int64_t lowest = 0;
    while (true) {
        const auto one = SourceInstruction::decode({}, function, 0);
        if (one.bytes.empty()) {
            break;
        }
        function.remove_prefix(one.bytes.size());
        if ((one.opcode == 0x81 || one.opcode == 0x83) && one.direct == Rsp) {
            // A compiler adds -128, because 128 would need a longer instruction.
            const std::int64_t value = one.immediate(one.opcode == 0x81 ? 4 : 1);
            std::int64_t growth = 0;
            if ((one.reg & 7) == kSubtract) {
                growth = value;
            } else if ((one.reg & 7) <= kAnd) {
                growth = -value;
            }
            reserved += std::max<std::int64_t>(growth, 0);
        } else if (one.opcode >> 3 == 0x50 >> 3) {
            pushed += 8;
        } else if (one.memory && (one.memory->base == Rsp || one.memory->base == Rbp)) {
            // The red zone, or the end of a loop that touches each page of a large frame.
            const std::int64_t limit =
                one.memory->base == Rsp ? INT32_MIN : -std::int64_t(processor::kRedZone);
            lowest = std::min(lowest, std::max(one.memory->displacement, limit));
        }
    }
    constexpr std::int64_t kMostSaved = 64; // later pushes are arguments
    return reserved == 0 && lowest == 0
               ? 0
               : std::uint64_t(std::min(pushed, kMostSaved) + reserved - lowest + 7) / 8 * 8;
}

} // namespace stopline::translation
