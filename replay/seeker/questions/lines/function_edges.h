#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/expression/flow_graph.h"
#include "replay/seeker/mechanisms/scan/code_counts.h"
#include "replay/seeker/mechanisms/search/code_map.h"

namespace stopline::seek {

/// The transfers of control in one machine function, including those through its jump tables.
class FunctionEdges {
  public:
    /// A direct jump, or the step to the next instruction.
    struct Edge {
        Address from = 0;
        std::optional<bool> isTaken = {}; ///< nothing unless `from` is a conditional jump
        friend auto operator<=>(const Edge&, const Edge&) = default;

        [[nodiscard]] std::uint64_t countIn(const scan::CodeCounts& counts) const {
            return isTaken ? counts.ofWay(from, *isTaken) : counts.at(from);
        }
    };

    /// `part` is a function, or the rarely run part of one. `code` must outlive the object.
    FunctionEdges(const ProgramImage& image, const process::ProcessMemory& memory, CodeMap& code,
                  const Function& part);

    [[nodiscard]] const expression::FlowGraph& graph() const { return *m_graph; }
    [[nodiscard]] const std::vector<const flow::Instruction*>& instructions() const { return m_instructions; }
    /// Empty unless the instruction jumps through a table that can be read.
    [[nodiscard]] std::set<Address> targetsOf(Address jump) const;
    /// Returns all edges but those through tables.
    [[nodiscard]] std::vector<Edge> edgesInto(Address target) const;

  private:
    void readTables(const ProgramImage& image, const process::ProcessMemory& memory);

    std::vector<const flow::Instruction*> m_instructions;
    expression::FlowGraph::JumpTables m_tables;
    std::optional<expression::FlowGraph> m_graph;
};

[[nodiscard]] inline bool isConditionalJump(const flow::Instruction& one) {
    return one.branch == flow::Instruction::Branch::Jump && one.fallsThrough;
}

} // namespace stopline::seek
