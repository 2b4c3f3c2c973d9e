#pragma once

#include "replay/seeker/mechanisms/expression/flow_graph.h"
#include "replay/seeker/mechanisms/search/code_map.h"
#include "replay/seeker/questions/lines/line_questions.h"
#include "replay/seeker/questions/lines/source_values.h"

namespace stopline::seek {

/// Finds the ways of branches that have led to some instructions, or past them. From a function that was
/// never entered, it goes on at the calls.
class DecidingBranches {
  public:
    /// One way out of a branch.
    struct Way {
        Address jump = 0;
        std::optional<bool> isTaken; ///< nothing: any target of a jump table
        bool leadsToLine = false;
        friend auto operator<=>(const Way&, const Way&) = default;

        [[nodiscard]] std::uint64_t countIn(const scan::CodeCounts& counts) const {
            return isTaken ? counts.ofWay(jump, *isTaken) : counts.at(jump);
        }
    };

    DecidingBranches(const LineInquiry& asked, const scan::CodeCounts& counts, StatementValues& statements)
        : m_asked(asked), m_image(asked.search.image()), m_memory(asked.checkpoint()), m_counts(counts),
          m_statements(statements) {}

    void add(Address instruction);
    [[nodiscard]] const std::set<Way>& ways() const { return m_ways; }
    [[nodiscard]] const std::vector<const Function*>& uncalled() const { return m_uncalled; }

  private:
    void addBranches(const expression::FlowGraph& graph, Address instruction);
    /// The ways after which the instruction can no longer run in this iteration of its loop, or in this call.
    void addWaysPast(const expression::FlowGraph& graph, Address instruction);
    /// The jump is the test of its loop.
    [[nodiscard]] bool isLoopTest(const expression::FlowGraph& graph, const flow::Instruction& jump);
    /// For a lone `nop`, as of `continue` or `cycle`, which the graph takes for padding.
    void addJumpsTo(const Function& function, Address nop);
    void addCallsOf(const Function& callee);
    /// The next conditional jump that control comes to; 0 if it is far.
    [[nodiscard]] Address nextBranchFrom(Address code, Address avoided);
    [[nodiscard]] std::string codeOf(const Function& function) const;

    const LineInquiry& m_asked;
    ProgramImage& m_image;
    ProcessMemory m_memory;
    const scan::CodeCounts& m_counts;
    StatementValues& m_statements;
    CodeMap m_code;
    std::set<Way> m_ways;
    std::vector<const Function*> m_uncalled;
};

} // namespace stopline::seek
