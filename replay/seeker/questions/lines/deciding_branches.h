#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/lines/misplaced_rows.h"
#include "replay/seeker/questions/lines/function_edges.h"
#include "replay/seeker/questions/lines/line_questions.h"
#include "replay/seeker/questions/lines/source_values.h"
#include "replay/seeker/questions/lines/spin.h"

namespace stopline::seek {

/// Finds the ways of branches that have led to some instructions, or past them. From a function that was
/// never entered, it goes on at the calls. It lives for one `why` question, and the arguments of the
/// constructor must outlive it.
class DecidingBranches {
  public:
    /// One way out of a branch.
    struct Way {
        enum class Kind : std::uint8_t {
            Taken,
            NotTaken,
            Table,     ///< to `target`
            Exception, ///< the call at `jump` has not returned to `target`
        };
        Address jump = 0;
        Kind kind = Kind::Taken;
        bool leadsToLine = false;
        Address target = 0; ///< Zero stands for any target of a table that cannot be read.
        std::vector<FunctionEdges::Edge> others = {}; ///< These edges lead to `target` too.
        std::uint64_t underWay = 0;                   ///< the calls that may still return
        friend auto operator<=>(const Way&, const Way&) = default;

        [[nodiscard]] static Way ofCondition(Address jump, bool isTaken, bool leadsToLine) {
            return {.jump = jump, .kind = isTaken ? Kind::Taken : Kind::NotTaken, .leadsToLine = leadsToLine};
        }
        [[nodiscard]] std::uint64_t countIn(const scan::CodeCounts& counts) const;
    };

    DecidingBranches(const LineInquiry& asked, const RangeCounts& counts, StatementValues& statements)
        : m_asked(asked), m_image(asked.search.image()), m_memory(asked.checkpoint()),
          m_misplaced(asked.search.image()), m_range(counts), m_counts(counts.code), m_statements(statements),
          m_spin(counts.intervals.empty() ? std::nullopt
                                          : findSpin(asked, counts.intervals.back()->window.to)) {}

    /// `copies` are all that one function has of a statement. This adds the ways for the `wanted` ones.
    void addStatement(const Spot& statement, const std::set<Address>& copies,
                      const std::vector<Address>& wanted);
    /// Call it after all calls of addStatement(). If the instruction's line has an `if` and its body, the
    /// ways in that line become those of its condition. They lead to the line if the condition holds.
    void addOwnTests(const std::vector<Address>& instructions);
    [[nodiscard]] const std::set<Way>& ways() const { return m_ways; }
    [[nodiscard]] const std::vector<const Function*>& uncalled() const { return m_uncalled; }
    /// The thread spins at the end of the range, and passes this jump in each iteration.
    [[nodiscard]] bool isInSpin(Address jump) const;
    /// One of the instructions lies in the handler of an exception.
    [[nodiscard]] bool hasHandler() const { return m_hasHandler; }
    /// The code of a statement lies behind a test that follows it in the source.
    [[nodiscard]] bool hasLaterTest() const { return m_hasLaterTest; }
    /// The start of the statement to which a jump belongs. The line table can give it another one.
    [[nodiscard]] Spot statementOf(Address jump);

    /// False if the source has a statement without a branch there.
    [[nodiscard]] bool hasCondition(const Spot& place);

  private:
    /// A statement, while its ways are collected.
    struct Goal {
        std::set<Address> copies;
        std::set<std::string> guards = {}; ///< the places of the nearest tests of its copies
    };

    void add(Address instruction, Goal& goal);
    /// The jump can leave a loop around the statement.
    [[nodiscard]] static bool leavesLoopOf(const Goal& goal, const expression::FlowGraph& graph,
                                           Address jump);
    /// Removes the ways of the tests that only choose among the copies of the statement or of its guard.
    void dropUnrelated(const Goal& goal, const Function& part);
    [[nodiscard]] bool isRelated(const Goal& goal, const Function& part, const Spot& test);
    /// The ways that keep a spinning thread from an instruction that it would otherwise come to.
    void addWaysOfSpin(const Spin& spin, Address instruction);
    [[nodiscard]] const FunctionEdges& edgesOf(const Function& part);
    [[nodiscard]] bool inOneStatement(Address jump, Address other);
    void addIfUsed(const Way& way);
    void addBranches(const FunctionEdges& edges, Address instruction, Goal& goal);
    /// All ways out of a `switch` that has a jump table.
    [[nodiscard]] std::vector<Way> casesOf(const FunctionEdges& edges, Address table, Address instruction);
    /// The ways after which the instruction can no longer run in this iteration of its loop, or in this call.
    void addWaysPast(const FunctionEdges& edges, Address instruction);
    void addExceptionsOf(const FunctionEdges& edges, const flow::Instruction& call);
    void addOwnTest(const FunctionEdges& edges, const Spot& line);
    /// The jump is the test of its loop.
    [[nodiscard]] bool isLoopTest(const expression::FlowGraph& graph, const flow::Instruction& jump);
    /// For a lone `nop`, as of `continue` or `cycle`, which the graph takes for padding.
    void addJumpsTo(const Function& function, Address nop, Goal& goal);
    void addCallsOf(const Function& callee);
    /// The next conditional or indirect jump that control comes to; 0 if it is far.
    [[nodiscard]] Address nextBranchFrom(Address code, Address avoided);

    const LineInquiry& m_asked;
    ProgramImage& m_image;
    process::ProcessMemory m_memory;
    MisplacedRows m_misplaced;
    const RangeCounts& m_range;
    const scan::CodeCounts& m_counts;
    StatementValues& m_statements;
    std::optional<Spin> m_spin;
    CodeMap m_code;
    std::map<const Function*, FunctionEdges> m_edges;
    std::optional<Stack> m_lastStack; ///< at the end of the range
    std::set<Way> m_ways;
    std::vector<const Function*> m_uncalled;
    bool m_hasHandler = false;
    bool m_hasLaterTest = false;
};

} // namespace stopline::seek
