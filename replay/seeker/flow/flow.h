// The flow of data through one executed instruction, lane by lane.
#pragma once

#include "replay/seeker/flow/instruction.h"

namespace stopline::flow {

/// Bytes of a register or of memory.
struct Part {
    Location at = 0;
    std::uint64_t size = 0;
    // The registers that form the address; 0: none.
    Location base = 0;
    Location index = 0;
    std::string value = {}; ///< before the instruction; empty for a destination and for a long block

    [[nodiscard]] Location end() const { return at + size; }
    [[nodiscard]] bool overlaps(const Part& other) const { return at < other.end() && other.at < end(); }
    [[nodiscard]] Part piece(std::uint64_t offset, std::uint64_t bytes) const {
        return {at + offset, bytes, base, index, offset < value.size() ? value.substr(offset, bytes) : ""};
    }
};

enum class Operation : std::uint8_t {
    Copy,    ///< without a source, of a constant
    Bitwise, ///< as in a copy, each byte depends only on the sources' bytes at the same offset
    Add,
    Subtract,
    Multiply,
    Divide,
    Root,
    MultiplyAdd, ///< the sources are two factors and the addend
    Minimum,
    Maximum,
    Convert,
    Compare,
    Other,   ///< any other function of all sources
    Unknown, ///< the sources are not known
};

struct Flow {
    Part to;
    Operation operation = Operation::Copy;
    std::vector<Part> from = {};
    bool real = false; ///< the sources are floating-point numbers
    bool negatesProduct = false;
    bool negatesAddend = false;
    Part condition = {};       ///< of a copy: it has chosen the source
    std::int64_t constant = 0; ///< of integer arithmetic with one source: its second operand
};

/// All flows happen at once. Their number and order do not depend on the machine's state.
[[nodiscard]] std::vector<Flow> flowsOf(const Instruction& instruction, const Machine& machine);
/// The same for a machine in which everything is zero.
[[nodiscard]] std::vector<Flow> flowsOf(const Instruction& instruction);
/// The registers among their destinations.
[[nodiscard]] std::vector<Part> registersWrittenBy(const Instruction& instruction);
/// The registers in which a function returns its result.
[[nodiscard]] std::vector<Part> resultRegisters();
/// The register that conditional instructions test.
[[nodiscard]] Part conditionRegister();
/// Where an integer or pointer argument is before the call instruction. `number` counts from 0.
[[nodiscard]] Location argumentBeforeCall(unsigned number, const Machine& machine);

} // namespace stopline::flow
