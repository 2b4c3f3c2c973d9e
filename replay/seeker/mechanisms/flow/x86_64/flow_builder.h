#pragma once

#include "replay/seeker/mechanisms/flow/flow.h"

#include <initializer_list>

namespace stopline::flow {

inline constexpr Location kRax = generalRegister(0), kRcx = generalRegister(2), kRdx = generalRegister(1),
                          kRbp = generalRegister(6), kRsp = generalRegister(7), kFlags = generalRegister(32),
                          kThreadPointer = generalRegister(33), kFirstMask = generalRegister(40);

/// Resolves the arguments of one instruction and collects its flows. It applies the rules that hold for all
/// instructions: the zeroing of upper halves, and the masks and broadcasts of AVX-512. flowsOf() makes one
/// for each instruction, which must outlive it, as must the machine.
class FlowBuilder {
  public:
    FlowBuilder(const Instruction& instruction, const Machine& machine);

    [[nodiscard]] const Instruction& instruction() const { return m_instruction; }
    [[nodiscard]] const Machine& machine() const { return m_machine; }
    /// Returns the name without the v of an AVX instruction.
    [[nodiscard]] std::string_view name() const { return m_name; }
    [[nodiscard]] bool isAvx() const { return m_name.size() < m_instruction.name.size(); }
    [[nodiscard]] bool is(std::initializer_list<std::string_view> names) const;
    [[nodiscard]] bool startsWith(std::initializer_list<std::string_view> prefixes) const;

    /// Counts the arguments that are not immediates.
    [[nodiscard]] std::size_t count() const { return m_parts.size(); }
    /// An empty part if there is no such argument.
    [[nodiscard]] Part part(std::size_t argument) const;
    [[nodiscard]] Part lane(std::size_t argument, std::uint64_t number, std::uint64_t size) const;
    [[nodiscard]] std::optional<std::uint64_t> immediate() const { return m_immediate; }
    /// The inputs of an operation on two values. Without AVX the first one is also the destination.
    [[nodiscard]] std::size_t first() const { return isAvx() && count() > 2 ? 1 : 0; }
    [[nodiscard]] std::size_t second() const { return first() + 1; }
    /// Both inputs are one register, as in `xor eax, eax`.
    [[nodiscard]] bool hasEqualInputs() const;

    /// All that the instruction reads.
    [[nodiscard]] std::vector<Part> inputs() const;
    /// Returns the size of the destination's elements, for which a mask has one bit each.
    [[nodiscard]] std::uint64_t maskedBytes() const { return m_instruction.arguments.front().elementBytes; }
    [[nodiscard]] bool isSelected(std::uint64_t lane) const;

    void addToAllResults(Operation operation, const std::vector<Part>& sources);
    /// Empty sources are left out.
    void add(Flow flow);
    void copy(const Part& to, const Part& from) { add({to, Operation::Copy, {from}}); }
    void setConstant(const Part& to) { add({to}); }
    /// Adds the flow into one element of the destination, unless the mask keeps that element.
    void addLane(std::uint64_t number, Flow flow);
    /// A scalar AVX instruction takes the rest of its destination from its first input.
    void keepUpperLanes(std::uint64_t size);

    [[nodiscard]] std::vector<Flow> finish();

  private:
    const Instruction& m_instruction;
    const Machine& m_machine;
    std::string_view m_name;
    std::vector<Part> m_parts; ///< as Instruction::arguments, in which immediates come last
    std::optional<std::size_t> m_broadcast;
    std::optional<std::uint64_t> m_immediate;
    std::vector<Flow> m_flows;
};

/// Bytes of an element: `suffix` is b, w, d or q, or ends in ss, ps, sd or pd. Otherwise 0.
[[nodiscard]] std::uint64_t elementBytes(std::string_view suffix);

/// Handles an instruction without vector registers.
void addIntegerFlows(FlowBuilder& builder);
/// Handles a vector instruction that only moves elements. Returns false if it is not a known one.
[[nodiscard]] bool addLaneMoves(FlowBuilder& builder);
/// Handles a vector instruction that computes. Returns false if it is not a known one.
[[nodiscard]] bool addLaneOperations(FlowBuilder& builder);

} // namespace stopline::flow
