// An optimiser copies a line when it unrolls, peels or vectorises a loop. See
// resources/docs/internals/expressions.md.
#pragma once

#include "replay/seeker/mechanisms/expression/line_text.h"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace stopline::expression {

/// GCC's C and C++ compilers mark only the beginnings of statements, but every copy of them.
[[nodiscard]] bool marksStatements(Dwarf_Die unit);

/// Finds the copies of one line in one copy of its function. A FunctionCopy usually owns it.
class LineCopies {
  public:
    struct Copy {
        std::uint64_t stop = 0; ///< each of its executions passes it once
        std::uint64_t from = 0; ///< any address from here to `to` would do as well
        std::uint64_t to = 0;
    };

    /// `order` must outlive it.
    LineCopies(const StatementOrder& order, const Scope& scope);

    /// The copies ascend. There are none if the line has a loop of its own, or no code.
    [[nodiscard]] const std::vector<Copy>& copies() const { return m_copies; }
    /// Why the stops may differ from the executions in the source: "is vectorised". Usually empty.
    [[nodiscard]] const std::string& doubt() const { return m_doubt; }
    [[nodiscard]] const LineText& text() const { return m_text; }
    /// The line's code in this loop does several iterations at once. Null stands for code outside of loops.
    [[nodiscard]] bool isVectorisedIn(const FlowGraph::Loop* loop) const {
        return m_vectorised.contains(loop);
    }

  private:
    /// Equal for the copies of an instruction.
    struct Work {
        enum class Kind : std::uint8_t { Store, Call, Arithmetic, Test, Other };
        bool isInlined = false;
        Kind kind = Kind::Other;
        int line = 0;
        int column = 0;
        std::uint64_t detail = 0; ///< the callee or the operation
        friend auto operator<=>(const Work&, const Work&) = default;
    };
    using Addresses = std::vector<std::uint64_t>;

    void findWork(const Scope& scope);
    /// Drops the work that the compiler has moved out of the line's loop.
    void dropInvariants();
    /// GCC can give masked code the line of its loop or of another branch.
    [[nodiscard]] bool isVectorisedUnderOtherLine() const;
    /// Vector code of some branch runs without a jump for the condition, so it does the work of all branches.
    [[nodiscard]] bool isChoiceVectorised() const;
    [[nodiscard]] bool hasOwnLoop() const;
    /// The work that follows an instruction, up to a branch of another line or the next iteration.
    [[nodiscard]] Addresses runFrom(std::uint64_t start) const;
    /// One instruction for each execution in a run.
    [[nodiscard]] Addresses anchorsIn(std::uint64_t start, const Addresses& run);
    /// It has a line, which is not the head of a loop around this one.
    [[nodiscard]] bool isOfStatement(std::uint64_t address) const;
    [[nodiscard]] Copy copyAt(std::uint64_t anchor, const Addresses& anchors) const;
    [[nodiscard]] bool continuesBlock(std::uint64_t address) const;
    [[nodiscard]] std::uint64_t blockOf(std::uint64_t address) const;
    [[nodiscard]] bool followsItsCondition(std::uint64_t stop) const;
    /// Its block has code of another branch. GCC gives the common end of all branches the line of one.
    [[nodiscard]] bool followsOtherBranch(std::uint64_t address) const;
    /// Both ways of its condition lead to code that has this line.
    [[nodiscard]] bool hasBothBranches(const Addresses& anchors) const;
    void findCopies();
    void note(const char* doubt);

    const StatementOrder& m_order;
    const FlowGraph& m_graph;
    LineText m_text;
    bool m_fortran;
    bool m_hasMarks;
    bool m_hasFramePointer;
    std::map<std::uint64_t, Work> m_work;
    std::set<const FlowGraph::Loop*> m_vectorised;
    std::vector<Copy> m_copies;
    std::string m_doubt;
};

} // namespace stopline::expression
