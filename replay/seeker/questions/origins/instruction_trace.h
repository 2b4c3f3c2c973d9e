// Records the instructions that a thread has executed just before a moment, by single steps.
#pragma once

#include "replay/seeker/mechanisms/search/code_map.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// A frame, with those that have called it.
struct Activation {
    Address code = 0; ///< inside its current instruction
    Address sp = 0;
    Address cfa = 0;
    std::shared_ptr<const Activation> caller = {};
};

/// An executed instruction, or a whole call.
struct Step {
    enum class Kind : std::uint8_t {
        Instruction,
        Undecodable,
        MathCall,   ///< its flows lead from the arguments to the results
        LongCall,   ///< its instructions are left out, and it has no flows
        LoggedCall, ///< Like LongCall, for a call that Stopline replays.
    };
    Kind kind = Kind::Instruction;
    Mark moment; ///< The moment before the step.
    Activation frame;
    Address next = 0; ///< the address of the following instruction
    std::vector<flow::Flow> flows = {};
    std::string name = {};
    // These describe a call that is left out.
    Mark returned = {};
    Address inside = 0; ///< an instruction that the called function has executed
    /// The moment of its access, if it waits for its turn among the atomic instructions after `moment`.
    std::optional<Mark> turn = {};
    bool selects = false; ///< a mask or a condition chooses its results
};

struct InstructionTrace {
    Mark begin;
    Stack stack; ///< at `begin`
    std::vector<Step> steps = {};
};

/// Makes the traces that a Slice follows. OperandSearch owns it.
class InstructionTracer {
  public:
    InstructionTracer(const HistorySearch& search, CodeMap& code) : m_search(search), m_code(code) {}

    /// The instructions up to `end`, since the start of their statement, loop iteration or function. If `end`
    /// is the return from a call that was left out, `inside` makes the trace start in that call.
    [[nodiscard]] InstructionTrace before(const Mark& end, Address inside = 0) const;
    /// Executes the statement of a Trigger::Kind::Store again, which needs no repeatable order of threads.
    /// Nothing unless the statement is sure to do the same the second time.
    [[nodiscard]] std::optional<InstructionTrace> repeatStatement(const Mark& store) const;
    /// The moment before the start of a trace at which the last of these registers has got its value, or else
    /// an earlier moment from which to go on.
    [[nodiscard]] Mark afterLastWriter(const InstructionTrace& later,
                                       const std::vector<flow::Part>& registers,
                                       const std::set<Address>& ignored) const;

  private:
    [[nodiscard]] Position anchorBefore(const Mark& end, const Probe& atEnd, const Stack& stack,
                                        Address inside) const;

    const HistorySearch& m_search;
    CodeMap& m_code;
    /// The terms of a sum share the loads before their loop.
    mutable std::map<std::pair<std::string, Address>, Position> m_anchors;
};

} // namespace stopline::seek
