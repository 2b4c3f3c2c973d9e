#include "replay/seeker/translation/x86_64/source_instruction.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "tracelib/machine/cycle_detour.h"

#include <algorithm>
#include <bit>
#include <span>

namespace stopline::translation {

namespace {

using Flow = SourceInstruction::Flow;
using Names = std::initializer_list<std::string_view>;

constexpr int kVex2 = 0xc5;
constexpr int kVex3 = 0xc4;
constexpr int kEvex = 0x62;
constexpr int kTwoByteMap = 0x100;

bool startsWithAny(std::string_view name, Names prefixes) {
    return std::ranges::any_of(prefixes, [name](std::string_view one) { return name.starts_with(one); });
}

std::int64_t signedAt(std::string_view bytes, std::size_t offset, std::size_t size) {
    std::int32_t value = 0;
    bytes.copy(reinterpret_cast<char*>(&value), size, offset);
    return size == 1 ? std::int8_t(value) : value;
}

/// Reads the prefixes, the opcode and the operand fields.
class EncodingReader {
  public:
    explicit EncodingReader(SourceInstruction& result) : m_result(result) {
        readPrefixes();
        readOpcode();
        if (result.modRmOffset != 0) {
            readOperands();
        }
    }
    /// Its address cannot be computed by lea, or it touches only some lanes.
    [[nodiscard]] bool isIrregular() const { return m_shortAddress || m_masked; }
    [[nodiscard]] bool hasShortAddress() const { return m_shortAddress; }
    /// EVEX counts a one-byte displacement in units of the operand's size.
    [[nodiscard]] bool scalesDisplacement() const {
        return m_isEvex && byteAt(m_result.modRmOffset) >> 6 == 1;
    }
    [[nodiscard]] bool broadcasts() const { return m_broadcasts; }

  private:
    [[nodiscard]] int byteAt(std::size_t offset) const { return std::uint8_t(m_result.bytes[offset]); }

    void readPrefixes() {
        constexpr std::string_view kLegacy = "\x26\x2e\x36\x3e\x64\x65\x66\x67\xf0\xf2\xf3";
        for (std::size_t& at = m_result.opcodeOffset;; ++at) {
            const int byte = byteAt(at);
            if (byte >> 4 != 4 && kLegacy.find(char(byte)) == std::string_view::npos) {
                return;
            }
            m_rex = byte >> 4 == 4 ? byte : 0;
            m_segment = byte == MemoryOperand::kFs || byte == MemoryOperand::kGs ? byte : m_segment;
            m_shortAddress = m_shortAddress || byte == 0x67;
            m_result.shortOperand = m_result.shortOperand || byte == 0x66;
            m_result.repeats = m_result.repeats || byte == 0xf3;
            m_result.isLocked = m_result.isLocked || byte == 0xf0;
        }
    }

    void readOpcode() {
        const std::size_t at = m_result.opcodeOffset;
        const int first = byteAt(at);
        m_result.opcode = first;
        if (first == 0x0f) {
            m_result.opcode =
                byteAt(at + 1) == 0x38 || byteAt(at + 1) == 0x3a ? -1 : kTwoByteMap | byteAt(at + 1);
        } else if (first == kVex2 || first == kVex3 || first == kEvex) {
            const int last = byteAt(at + (first == kVex2 ? 1 : 2));
            m_rex = (~byteAt(at + 1) >> 5 & (first == kVex2 ? 4 : 7)) | (first == kVex2 ? 0 : last >> 4 & 8);
            m_result.source = Register(~last >> 3 & 15);
            m_result.opcode = -1;
            m_isEvex = first == kEvex;
            m_masked = m_isEvex && (byteAt(at + 3) & 7) != 0;
            m_broadcasts = m_isEvex && (byteAt(at + 3) & 0x10) != 0;
        }
        m_result.wide = (m_rex & 8) != 0;
        if (m_result.modRmOffset == 0 && (m_rex & 1) != 0) {
            m_result.direct = Register(8 | (m_result.opcode & 7));
        }
    }

    void readOperands() {
        std::size_t at = m_result.modRmOffset;
        const int modRm = byteAt(at++);
        const int mode = modRm >> 6;
        m_result.reg = Register((modRm >> 3 & 7) | (m_rex & 4) << 1);
        int base = modRm & 7;
        if (mode == 3) {
            m_result.direct = Register(base | (m_rex & 1) << 3);
            return;
        }
        MemoryOperand& memory = m_result.memory.emplace();
        m_result.isLocked = m_result.isLocked || (m_result.opcode | 1) == 0x87; // xchg
        memory.segment = std::uint8_t(m_segment);
        memory.relative = mode == 0 && base == Rbp;
        if (base == Rsp) {
            const int sib = byteAt(at++);
            const int index = (sib >> 3 & 7) | (m_rex & 2) << 2;
            memory.index = index != Rsp ? Register(index) : NoRegister;
            memory.scaleBits = std::uint8_t(sib >> 6);
            base = sib & 7;
        }
        const bool hasBase = mode != 0 || base != Rbp;
        memory.base = hasBase ? Register(base | (m_rex & 1) << 3) : NoRegister;
        memory.displacement = signedAt(m_result.bytes, at,
                                       mode == 1               ? 1
                                       : mode == 2 || !hasBase ? 4
                                                               : 0) +
                              (memory.relative ? std::int64_t(m_result.next()) : 0);
    }

    SourceInstruction& m_result;
    int m_rex = 0;
    int m_segment = 0;
    bool m_shortAddress = false;
    bool m_isEvex = false;
    bool m_masked = false;
    bool m_broadcasts = false;
};

void findFlow(SourceInstruction& one) {
    const auto branches = [&one](Flow flow, std::size_t size) {
        one.flow = flow;
        one.target = one.next() + std::uint64_t(one.immediate(size));
    };
    const int extension = one.reg & 7;
    one.flow = Flow::Plain;
    if (one.opcode >> 4 == 0x7 || one.opcode >> 4 == 0x18) {
        branches(Flow::Branch, one.opcode < kTwoByteMap ? 1 : 4);
    } else if (one.opcode >> 2 == 0xe0 >> 2) {
        branches(Flow::CountBranch, 1);
    } else if (one.opcode == 0xeb || one.opcode == 0xe9 || one.opcode == 0xe8) {
        branches(one.opcode == 0xe8 ? Flow::Call : Flow::Jump, one.opcode == 0xeb ? 1 : 4);
    } else if (one.opcode == 0xc3 || one.opcode == 0xc2) {
        one.flow = Flow::Return;
        one.target = one.opcode == 0xc2 ? std::uint64_t(one.immediate(2)) : 0;
    } else if (one.opcode == 0xff && extension >= 2 && extension <= 5) {
        one.flow = extension == 2 ? Flow::IndirectCall : extension == 4 ? Flow::IndirectJump : Flow::Unknown;
    } else if (one.opcode == 0x105) {
        one.flow = Flow::SystemCall;
    } else if (one.opcode == 0x10b || one.opcode == 0xf4) {
        one.flow = Flow::Halt;
    } else if (one.opcode == 0xca || one.opcode == 0xcb || one.opcode == 0xcf ||
               (one.opcode == 0xc7 && extension == 7)) {
        one.flow = Flow::Unknown; // far returns and transactions
    }
}

/// The target of a jump may read the flags, but they do not pass from one function to another.
SourceInstruction::Flags flagsOf(const flow::Instruction& decoded) {
    using Branch = flow::Instruction::Branch;
    return decoded.branch == Branch::None   ? decoded.flags
           : decoded.branch == Branch::Jump ? SourceInstruction::Flags::Read
                                            : SourceInstruction::Flags::Replaced;
}

void findAccess(SourceInstruction& one, const flow::Instruction& decoded, const EncodingReader& encoding) {
    const auto operand =
        std::ranges::find(decoded.arguments, flow::Argument::Kind::Memory, &flow::Argument::kind);
    const std::string_view name =
        std::string_view(decoded.name).substr(decoded.name.starts_with('v') ? 1 : 0);
    one.selectsLanes =
        one.memory && name != "lea" &&
        (encoding.isIrregular() || name.find("gather") != std::string_view::npos ||
         name.find("scatter") != std::string_view::npos || name.find("maskmov") != std::string_view::npos ||
         startsWithAny(name, {"compress", "pcompress", "expand", "pexpand"}));
    if (operand == decoded.arguments.end() || !(operand->reads || operand->writes) || name == "pop" ||
        !one.memory || one.memory->segment != 0 || one.selectsLanes ||
        (!one.memory->relative && one.memory->displacement > INT32_MAX - 64) ||
        startsWithAny(name, {"xsave", "xrstor", "fxsave", "fxrstor", "bt"})) {
        return;
    }
    const bool isOneElement = encoding.broadcasts() || startsWithAny(name, {"cvtsi2", "cvtusi2"});
    const std::uint64_t bytes =
        isOneElement ? (one.wide ? 8 : 4) : std::min<std::uint64_t>(operand->size, 64);
    one.memory->displacement *= encoding.scalesDisplacement() ? std::int64_t(bytes) : 1;
    one.accessBytes = std::bit_floor(bytes);
    one.reads = operand->reads;
    one.writes = operand->writes;
    one.assumesNoAlignment = startsWithAny(name, {"movup", "movdqu"});
}

void findRegisters(SourceInstruction& one, const std::optional<flow::Instruction>& decoded) {
    const auto bitOf = [](unsigned reg) { return reg < NoRegister ? 1U << reg : 0U; };
    unsigned vectors = 0;
    unsigned general = one.memory ? bitOf(one.memory->base) | bitOf(one.memory->index) : 0;
    for (const flow::Argument& argument :
         decoded ? std::span(decoded->arguments) : std::span<const flow::Argument>()) {
        if (argument.kind != flow::Argument::Kind::Register) {
            continue;
        }
        if (flow::isVector(argument.base)) {
            vectors |= bitOf(unsigned((argument.base - flow::vectorRegister(0)) / flow::kRegisterBytes));
        } else if (flow::isGeneral(argument.base)) { // DWARF numbers the upper eight alike
            general |= bitOf(unsigned((argument.base - flow::generalRegister(0)) / flow::kRegisterBytes));
            one.namesHighByte = one.namesHighByte || argument.base % flow::kRegisterBytes != 0;
        }
    }
    one.usedRegisters =
        std::uint16_t(general | ((bitOf(one.reg) | bitOf(one.source) | bitOf(one.direct)) & ~vectors));
}

} // namespace

SourceInstruction SourceInstruction::decode(const flow::Decoder& decoder, std::string_view code,
                                            std::uint64_t address) {
    const machine::InstructionShape shape =
        machine::instructionShape({reinterpret_cast<const std::uint8_t*>(code.data()), code.size()});
    SourceInstruction one;
    one.address = address;
    one.bytes = code.substr(0, shape.length);
    one.modRmOffset = shape.modRmOffset;
    if (shape.length == 0) {
        return one;
    }
    const EncodingReader encoding(one);
    findFlow(one);
    if (encoding.hasShortAddress() && one.memory && one.memory->relative && one.flow == Flow::IndirectJump) {
        one.memory->displacement &= UINT32_MAX; // the jump of a detour
    } else if (encoding.hasShortAddress() && one.memory &&
               (one.memory->relative || one.flow != Flow::Plain)) {
        one.flow = Flow::Unknown;
    }
    std::optional<flow::Instruction> decoded = decoder.decode(one.bytes, address);
    if (decoded && decoded->next == one.next()) {
        one.flags = flagsOf(*decoded);
        findAccess(one, *decoded, encoding);
    } else {
        decoded.reset();
        one.undecoded = one.memory.has_value();
    }
    findRegisters(one, decoded);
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
        const machine::InstructionShape shape = machine::instructionShape(
            {reinterpret_cast<const std::uint8_t*>(function.data()), function.size()});
        if (shape.length == 0) {
            break;
        }
        SourceInstruction one;
        one.bytes = function.substr(0, shape.length);
        one.modRmOffset = shape.modRmOffset;
        function.remove_prefix(shape.length);
        const EncodingReader encoding(one);
        if ((one.opcode == 0x81 || one.opcode == 0x83) && one.direct == Rsp) {
            // A compiler adds -128, because 128 would need a longer instruction.
            const std::int64_t value = one.immediate(one.opcode == 0x81 ? 4 : 1);
            reserved += std::max<std::int64_t>((one.reg & 7) == kSubtract ? value
                                               : (one.reg & 7) <= kAnd    ? -value
                                                                          : 0,
                                               0);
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
