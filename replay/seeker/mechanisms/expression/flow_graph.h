#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace stopline::expression {

/// The branches and loops of a function's machine code. The constructor does the whole analysis, and the
/// graph does not change afterwards.
class FlowGraph {
  public:
    struct Loop {
        std::uint64_t header = 0;
        std::set<std::uint64_t> body = {};
        std::vector<std::uint64_t> exits = {}; ///< the jumps that can leave it
    };

    /// `code` has the function's parts by their addresses. After an unknown instruction, decoding goes on at
    /// the next of the `starts`. A call returns unless it `isFatal`.
    FlowGraph(const std::map<std::uint64_t, std::string>& code, std::uint64_t entry,
              const std::set<std::uint64_t>& starts = {},
              const std::function<bool(std::uint64_t)>& isFatal = {});

    /// The targets of indirect jumps. Those of a jump that is not listed are guessed.
    using JumpTables = std::map<std::uint64_t, std::set<std::uint64_t>>;
    FlowGraph(const std::map<std::uint64_t, std::string>& code, std::uint64_t entry,
              const std::set<std::uint64_t>& starts, const std::function<bool(std::uint64_t)>& isFatal,
              const JumpTables& tables);

    [[nodiscard]] bool hasReturn() const { return m_hasReturn; }
    /// Each loop comes before those inside it.
    [[nodiscard]] const std::vector<Loop>& loops() const { return m_loops; }
    /// The start of the instruction that has the address. The next functions take such starts.
    [[nodiscard]] std::uint64_t instructionAt(std::uint64_t address) const;
    /// Returns the innermost loop apart from `skipped`, or null if there is none.
    [[nodiscard]] const Loop* loopAround(std::uint64_t instruction, const Loop* skipped = nullptr) const;
    /// The number of loops around it.
    [[nodiscard]] int depthOf(std::uint64_t instruction) const {
        return m_nodes[m_nodeAt.at(instruction)].depth;
    }
    /// A known path leads to it from the entry. None leads to the handler of an exception.
    [[nodiscard]] bool isReachable(std::uint64_t instruction) const;
    /// Control comes to it from several places.
    [[nodiscard]] bool isJoin(std::uint64_t instruction) const;
    /// The last other instruction that all paths to it pass, or else the entry.
    [[nodiscard]] std::uint64_t dominatorOf(std::uint64_t instruction) const;
    /// The last instruction that all paths to both pass, which can be one of them.
    [[nodiscard]] std::uint64_t commonDominator(std::uint64_t one, std::uint64_t other) const;
    /// The instruction and those that lead to it. Paths end at the `barriers`.
    [[nodiscard]] std::set<std::uint64_t> leadingTo(std::uint64_t instruction,
                                                    const std::set<std::uint64_t>& barriers) const;
    /// The instruction and those to which it leads, by the steps that `follows` accepts.
    [[nodiscard]] std::set<std::uint64_t>
    reachedFrom(std::uint64_t instruction,
                const std::function<bool(std::uint64_t from, std::uint64_t to)>& follows) const;

    /// An optimiser spreads a statement over many addresses, and moves parts of it out of its loop. This
    /// picks the addresses of which each execution of the statement passes one: those in the innermost loop
    /// that control does not reach through another of them.
    [[nodiscard]] std::vector<std::uint64_t> entriesAmong(const std::vector<std::uint64_t>& addresses) const;
    /// Code of a more deeply nested loop shares a cache line with the address. A hardware breakpoint there
    /// would slow that loop down, ninefold on one processor.
    [[nodiscard]] bool hasInnerLoopNear(std::uint64_t address) const;
    /// The conditional jumps on which it depends whether these instructions run, directly or through other
    /// jumps. For the taken way and the other one, each has the number of further decisions on the way to
    /// the instructions; INT_MAX if none depends on that way.
    [[nodiscard]] std::map<std::uint64_t, std::array<int, 2>>
    branchesDeciding(const std::vector<std::uint64_t>& addresses) const;

    /// The jumps on which that depends directly, for one instruction.
    [[nodiscard]] std::vector<std::uint64_t> jumpsControlling(std::uint64_t instruction) const;
    /// The first of the instructions that always run together with it.
    [[nodiscard]] std::uint64_t blockOf(std::uint64_t instruction) const;

  private:
    struct Node {
        std::uint64_t address = 0;
        std::vector<std::size_t> successors = {};
        std::vector<std::size_t> predecessors = {};
        /// The position in reverse postorder, or SIZE_MAX if the node is unreachable.
        std::size_t order = SIZE_MAX;
        std::size_t dominator = SIZE_MAX;
        int depth = 0; ///< The number of loops around the node.
    };

    void decode(const std::map<std::uint64_t, std::string>& code, const std::set<std::uint64_t>& starts,
                const std::function<bool(std::uint64_t)>& isFatal, const JumpTables& tables);
    [[nodiscard]] std::vector<std::size_t> reversePostorder() const;
    void findDominators(const std::vector<std::size_t>& order);
    void findLoops(const std::vector<std::size_t>& order);
    /// The nodes from which control can leave the function without passing this one.
    [[nodiscard]] std::vector<bool> avoiding(std::size_t node) const;
    [[nodiscard]] bool dominates(std::size_t one, std::size_t other) const;
    [[nodiscard]] std::size_t commonNode(std::size_t one, std::size_t other) const;

    std::map<std::uint64_t, std::size_t> m_nodeAt; ///< one node for each instruction
    std::vector<Node> m_nodes;
    std::vector<Loop> m_loops;
    bool m_hasReturn = false;
    std::size_t m_entry = SIZE_MAX;
};

} // namespace stopline::expression
