// An instruction of the program, with the facts that its translation needs.
#pragma once

#include "replay/seeker/mechanisms/flow/instruction.h"
#include "replay/seeker/mechanisms/flow/x86_64/encoding.h"
#include "replay/seeker/mechanisms/translation/x86_64/assembler.h"

namespace stopline::translation {

struct SourceInstruction : flow::Encoding {
    enum class Flow : std::uint8_t {
        Plain,
        Branch,      ///< by the condition in the opcode
        CountBranch, ///< loop and jrcxz, which have no long form
        SystemCall,
        // These do not fall through.
        Jump,
        Call,
        IndirectJump,
        IndirectCall,
        Return,
        Halt,
        Unknown,
    };
    using Flags = flow::Instruction::Flags;

    std::uint64_t address = 0;
    std::string bytes;
    Flow flow = Flow::Unknown;
    Flags flags = Flags::Read;
    /// The target of a direct branch. For a return, it is the number of bytes that it pops.
    std::uint64_t target = 0;

    Register reg = NoRegister;    ///< the fields of a legacy encoding, which can also name vector registers
    Register direct = NoRegister; ///< in place of `memory`
    std::optional<MemoryOperand> memory;
    std::uint16_t usedRegisters = 0; ///< one bit for each that it may name
    bool namesHighByte = false;      ///< so it cannot take a REX prefix
    bool takesFromVector = false;    ///< into a general register

    // These describe the access to `memory`.
    std::uint64_t accessBytes = 0;              ///< It is zero if there is no access that can be checked.
    std::optional<stopline::flow::Lanes> lanes; ///< in place of `accessBytes`
    stopline::flow::Location laneIndices = 0;
    bool isUnchecked = false; ///< it has neither, although it accesses the program's data
    bool reads = false;
    bool writes = false;
    bool assumesNoAlignment = false;

    /// `code` starts with it.
    [[nodiscard]] static SourceInstruction decode(const flow::Decoder& decoder, std::string_view code,
                                                  std::uint64_t address);
    [[nodiscard]] std::uint64_t next() const { return address + bytes.size(); }
    [[nodiscard]] std::uint64_t checkedBytes() const { return lanes ? lanes->bytes : accessBytes; }
    [[nodiscard]] bool fallsThrough() const { return flow < Flow::Jump; }
    /// rep movs and rep stos, whose elements have 2 to the power of elementBits() bytes.
    [[nodiscard]] bool copiesBlock() const { return repeats && (opcode | 1) == 0xa5; }
    [[nodiscard]] bool fillsBlock() const { return repeats && (opcode | 1) == 0xab; }
    [[nodiscard]] std::uint8_t elementBits() const {
        if (opcode % 2 == 0) {
            return 0;
        }
        if (wide) {
            return 3;
        }
        if (shortOperand) {
            return 1;
        }
        return 2;
    }
    /// The signed number in its last bytes.
    [[nodiscard]] std::int64_t immediate(std::size_t size) const;
    /// Returns this instruction with its relative operand at the address in a register.
    [[nodiscard]] std::string basedOn(Register base) const;
};

/// An upper bound for the stack that a function uses below its return address; 0 if it keeps nothing there.
[[nodiscard]] std::uint64_t frameBytesOf(std::string_view function);

} // namespace stopline::translation
