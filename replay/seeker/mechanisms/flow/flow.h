// The flow of data through one executed instruction, lane by lane.
#pragma once

#include "replay/seeker/mechanisms/flow/instruction.h"

namespace stopline::flow {

/// Bytes of a register or of memory.
struct Part {
    Location at = 0;
    std::uint64_t size = 0;
    // The registers that form the address. Zero means none.
    Location base = 0;
    Location index = 0;
    std::string value = {};       ///< before the instruction; empty for a destination and for a long block
    std::uint64_t indexBytes = 8; ///< the index of a gather or scatter is a lane

    [[nodiscard]] Location end() const { return at + size; }
    [[nodiscard]] bool overlaps(const Part& other) const { return at < other.end() && other.at < end(); }
    [[nodiscard]] Part piece(std::uint64_t offset, std::uint64_t bytes) const {
        return {at + offset, bytes, base, index, offset < value.size() ? value.substr(offset, bytes) : "",
                indexBytes};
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
    Unknown, ///< the sources are all that the instruction reads, if those are modelled
};

struct Flow {
    Part to;
    Operation operation = Operation::Copy;
    std::vector<Part> from = {};
    bool real = false; ///< the sources are floating-point numbers
    bool negatesProduct = false;
    bool negatesAddend = false;
    Part condition = {};       ///< In a copy, this part has chosen the source.
    std::int64_t constant = 0; ///< The second operand of integer arithmetic with one source.
    Part position = {};        ///< In a permutation, this part holds the number of the source's lane.
    /// The function of a bitwise vector operation. The first source is the highest bit of a row's number.
    std::uint8_t truthTable = 0;
    bool byLanes =
        false; ///< each number, of any size, depends only on the sources' numbers at the same offset
};

/// All flows happen at once. Unless all are copies, their number and order do not depend on the machine's
/// state.
[[nodiscard]] std::vector<Flow> flowsOf(const Instruction& instruction, const Machine& machine);
/// Returns the flows on a BlankMachine.
[[nodiscard]] std::vector<Flow> flowsOf(const Instruction& instruction);
/// The argument must be in memory, and its index must not be a vector.
[[nodiscard]] Location addressOf(const Argument& argument, const Machine& machine);
/// The memory of each of Instruction::lanes; an empty part for one that is not selected.
[[nodiscard]] std::vector<Part> laneAccesses(const Instruction& instruction, const Machine& machine);
/// The registers among the destinations of its flows.
[[nodiscard]] std::vector<Part> registersWrittenBy(const Instruction& instruction);
/// The registers in which a function returns its result.
[[nodiscard]] std::vector<Part> resultRegisters();
/// The register that conditional instructions test.
[[nodiscard]] Part conditionRegister();
/// Where an integer or pointer argument is before the call instruction. `number` counts from 0.
[[nodiscard]] Location argumentBeforeCall(unsigned number, const Machine& machine);

} // namespace stopline::flow
