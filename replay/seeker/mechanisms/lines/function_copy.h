#pragma once

#include "replay/seeker/mechanisms/expression/fortran_loops.h"
#include "replay/seeker/mechanisms/expression/line_copies.h"
#include "replay/seeker/mechanisms/lines/line_table.h"

namespace stopline::seek {

/// The moments at which the head of a loop is visited.
enum class HeadVisits : std::uint8_t { Tests, Entries };

/// A line in one copy of its function, which may be inlined. LineResolver creates it, usually for a
/// ResolvedLine. It cannot be copied, because its members refer to each other.
class FunctionCopy {
  public:
    struct Start {
        LineTable::Code code;
        expression::Scope scope; ///< at the row, or after the prologue
    };
    /// Each execution of the line passes one stop.
    struct Stop {
        expression::Scope scope;
        Address from = 0; ///< any address from here to `to` is passed as often
        Address to = 0;
    };
    /// The jump at the end of an optimised loop. A copy before the loop makes the first test.
    struct FinalTest {
        Address jump = 0;
        bool leavesIfTaken = false;
    };

    /// The statements come first among `starts`, which has at least one.
    FunctionCopy(const std::vector<Start>& starts, HeadVisits heads,
                 const expression::StatementOrder::CodeReader& read,
                 const std::shared_ptr<expression::StatementOrder::Cache>& cache);
    FunctionCopy(const FunctionCopy&) = delete;
    FunctionCopy& operator=(const FunctionCopy&) = delete;

    [[nodiscard]] const std::map<Address, Stop>& stops() const { return m_stops; }
    /// Empty unless the line is the head of a loop, and its stops lack one test of each run.
    [[nodiscard]] std::vector<FinalTest> finalTests() const;
    [[nodiscard]] bool isInDoLoop() const { return m_isInDoLoop; }
    [[nodiscard]] const expression::FlowGraph& graph() const {
        return m_unoptimised ? *m_unoptimised : m_order.graph();
    }
    [[nodiscard]] const expression::StatementOrder& order() const { return m_order; }
    [[nodiscard]] const expression::LineCopies& unrolled() const { return m_unrolled; }

  private:
    using Addresses = std::vector<Address>;

    [[nodiscard]] int lineAt(Address address) const;
    /// Notes its scope. False if the address belongs to another function.
    bool admit(Address address);
    [[nodiscard]] Addresses startAddresses() const;
    /// Such code seems to run on into the next instructions, and so can form a false loop.
    [[nodiscard]] bool leadsToError(Address address) const;
    /// The jumps of the condition around the line from which one way leads straight to one of the starts.
    [[nodiscard]] Addresses jumpsOfCondition(const std::vector<Start>& starts) const;
    /// The compiler can compute a part of the line before its condition, if other lines need that too.
    [[nodiscard]] bool precedesCondition(Address address) const;
    [[nodiscard]] bool isLoopHead() const;

    [[nodiscard]] Addresses chooseStops(HeadVisits heads);
    /// See piecesInDoLoops(). Empty unless the code is optimised GNU Fortran.
    [[nodiscard]] Addresses entriesInDoLoops();
    /// For the head of a loop: its busiest places. Empty if the head has no code in that loop, or if the
    /// usual entries lie there.
    [[nodiscard]] Addresses testsOfLoop();
    [[nodiscard]] Addresses marksOfCondition(const std::set<Address>& inLoop);
    /// One for each of the LineCopies. A `preferred` address stands for the copy in which it lies.
    [[nodiscard]] Addresses stopsInCopies(const Addresses& preferred);
    [[nodiscard]] Addresses firstStarts();
    /// An array statement and an inlined call have loops of their own.
    [[nodiscard]] Address beforeOwnLoops(Address address);
    void addStop(Address address);
    void findRanges();

    LineTable::Code m_code; ///< any row of the line
    expression::Scope m_first;
    expression::StatementOrder m_order;
    expression::LineCopies m_unrolled;
    std::optional<expression::FlowGraph> m_unoptimised;
    bool m_isMarked; ///< GCC has marked the beginning of each copy of the statement
    bool m_isInDoLoop = false;
    Addresses m_conditions; ///< see jumpsOfCondition()
    std::map<Address, expression::Scope> m_starts;
    std::map<Address, expression::Scope> m_continuations;
    std::map<int, Addresses> m_byColumn;
    std::map<std::pair<int, Address>, std::uint64_t> m_views; ///< by column and address
    std::map<Address, Stop> m_stops;
};

} // namespace stopline::seek
