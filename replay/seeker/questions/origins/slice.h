#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/debuginfo/statement_arguments.h"
#include "replay/seeker/questions/origins/instruction_trace.h"

namespace stopline::seek {

/// An input of an instruction, by its position among the instruction's flows.
struct Input {
    Address pc = 0;
    std::size_t flow = 0;
    std::size_t source = 0;
    friend auto operator<=>(const Input&, const Input&) = default;
};

/// An executed operation on the way from a value back to one of its operands.
struct Passage {
    Input input;
    flow::Flow flow;
    Mark before;
    Address next = 0;
    std::uint64_t execution = 0; ///< the same for all inputs of one executed flow
    std::shared_ptr<const Passage> later = {};
};

struct Leaf {
    Operand operand;
    std::shared_ptr<const Passage> path = {};
};

/// A value that a loop carries from iteration to iteration.
struct Cycle {
    std::vector<std::shared_ptr<const Passage>> passages; ///< those of the last iteration, the latest first
};

/// Follows bytes backwards through recorded instructions, to the variables and memory that flowed into them.
/// The slice of one value. OperandSearch owns it, and gives it ever earlier traces.
class Slice {
  public:
    /// Bytes whose origin is still to be found.
    struct Want {
        flow::Part part;
        Leaf leaf;            ///< stands for them if it is not found
        Address pc = 0;       ///< of the instruction that has read them
        bool isSpill = false; ///< a nameless stack slot, as opposed to other memory without a name
    };
    /// The wants that a trace has not explained. Their origin lies before `moment`.
    struct Open {
        std::vector<Want> wants;
        Mark moment;
        Address inside = 0; ///< as for InstructionTracer::before(), if they are results of a long call
    };

    /// `frames` are those in which the value is asked for. The slice ends at the inputs in `ends`.
    /// `compares`: it also follows conditions, and the values that a minimum or maximum has not chosen.
    Slice(ProgramImage& image, const process::ProcessMemory& memory, Stack frames, std::set<Input> ends,
          bool compares);

    /// The last group is that of the registers at the start of the trace; it can be empty.
    [[nodiscard]] std::vector<Open> follow(const InstructionTrace& trace, std::vector<Want> wants);
    /// Makes the want a leaf.
    void giveUp(const Want& want);

    /// The leaves are in the order in which they were found, which is backwards in time.
    [[nodiscard]] const std::vector<Leaf>& leaves() const { return m_leaves; }
    [[nodiscard]] const std::vector<Cycle>& cycles() const { return m_cycles; }
    /// Why operands may be missing; empty if none is.
    [[nodiscard]] const std::string& gap() const { return m_gap; }
    /// The earliest operation on the way that has made a NaN or an infinity: "1 / 0 in line 7". Empty if none
    /// has.
    [[nodiscard]] const std::string& exception() const { return m_exception; }
    /// Returns the moment of the latest instruction that has computed or loaded the value.
    [[nodiscard]] const std::optional<Mark>& source() const { return m_source; }
    /// The instructions that have computed or loaded the value, the latest first.
    [[nodiscard]] const std::vector<Address>& makers() const { return m_makers; }
    /// A mask or a condition has chosen the value.
    [[nodiscard]] bool selects() const { return m_selects; }
    /// In a comparison, the slice goes on before the loop of a counter. These instructions have advanced one.
    [[nodiscard]] const std::set<Address>& countingSteps() const { return m_countingSteps; }
    /// This, compared() and overflow() are as in Computation.
    [[nodiscard]] const std::vector<Spot>& statements() const { return m_statements; }
    [[nodiscard]] const std::vector<double>& compared() const { return m_compared; }
    [[nodiscard]] const std::string& overflow() const { return m_overflow; }

  private:
    void passCall(const Step& step, std::vector<Open>& open);
    void passInstruction(const Step& step);
    void passFlow(const Step& step, std::size_t number, const Want& want);
    void request(const Step& step, Want want);
    void requestMemory(const Step& step, Want want);
    /// The register holds an argument of the statement's function, which is an operand under its own name.
    [[nodiscard]] bool isArgument(const Step& step, const Want& want) const;
    /// True if it lies in the stack.
    bool requestLocal(const Step& step, Want& want);
    /// See merged_updates.h.
    void remarkOnUpdate(const Step& step, Want& want);
    void push(Want want);
    /// True if the want's path passes this input for the second time.
    bool closesCycle(const Want& want, const Input& input);
    void noteGap(const std::string& gap);
    void noteStatement(const Step& step);
    void noteArithmetic(const Step& step, const flow::Flow& flow);

    ProgramImage& m_image;
    std::vector<process::ProcessMemory::Region> m_writable;
    Stack m_frames;
    std::set<Input> m_ends;
    bool m_compares;
    std::vector<Spot> m_statements;
    std::set<Address> m_noted;
    std::set<Address> m_countingSteps;
    std::set<Address> m_conditions; ///< the instructions whose condition has been followed
    std::vector<Want> m_wants;
    std::vector<Leaf> m_leaves;
    std::vector<Cycle> m_cycles;
    std::string m_gap;
    std::string m_exception;
    std::string m_overflow;
    std::vector<double> m_compared;
    std::optional<Mark> m_source;
    std::vector<Address> m_makers;
    bool m_selects = false;
    std::uint64_t m_executions = 0;
    /// The arguments of the instruction that has stored or computed the value, with its frame.
    std::optional<debuginfo::StatementArguments> m_arguments;
    Address m_argumentFrame = 0;
    Address m_statementCode = 0;
    std::optional<std::set<int>> m_updates; ///< on demand
};

} // namespace stopline::seek
