#pragma once

#include "replay/seeker/questions/lines/function_edges.h"
#include "replay/seeker/questions/lines/shown_lines.h"

namespace stopline::seek {

/// Values that a statement has assigned when a thread passes an instruction.
struct AssignmentSite {
    Spot statement;       ///< `pc` is the instruction
    bool isAfter = false; ///< The values are read after the instruction.
    std::vector<SourceValue> values = {};
};

/// The instructions of an optimised function, by statement and by basic block. CallReader makes one while it
/// adds that function.
class StatementCode {
  public:
    struct Step {
        const flow::Instruction* instruction = nullptr;
        ShownLines::Place place;
        std::size_t block = 0;
    };
    using Key = std::pair<std::string, int>; ///< a statement's file and first line

    /// The arguments must outlive it.
    StatementCode(const FunctionEdges& edges, const ShownLines& shown, StatementValues& statements);

    [[nodiscard]] static Key keyOf(const Spot& statement) { return {statement.file, statement.line}; }
    [[nodiscard]] const expression::FlowGraph& graph() const { return m_edges.graph(); }
    /// The steps ascend by address.
    [[nodiscard]] const std::vector<Step>& steps() const { return m_steps; }
    /// The indices of each statement's steps, ascending.
    [[nodiscard]] const std::map<Key, std::vector<std::size_t>>& statements() const { return m_indices; }
    /// False if the statement lies in a branch of the source, and the code at `statement.pc` does not. The
    /// compiler has then merged the branches, so the code also runs when the statement does not.
    [[nodiscard]] bool followsItsCondition(const Spot& statement) const;
    /// The conditional assignments to the same target that follow the statement, as in `if (x < 0) x = 0`.
    [[nodiscard]] std::vector<Spot> correctionsOf(const Spot& statement, const std::string& target) const;

  private:
    /// The jump belongs to a construct that has the same statement in another line.
    [[nodiscard]] bool leadsToTwin(Address jump, const Spot& statement) const;

    const FunctionEdges& m_edges;
    const ShownLines& m_shown;
    StatementValues& m_statements;
    std::vector<Step> m_steps;
    std::map<Key, std::vector<std::size_t>> m_indices;
};

} // namespace stopline::seek
