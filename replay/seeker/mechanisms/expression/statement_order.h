// An optimiser mixes the instructions of neighbouring statements. This finds the effects on a stop at a line.
#pragma once

#include "gdbmi/debuginfo/code_line.h"
#include "gdbmi/debuginfo/fortran_source.h"
#include "gdbmi/source/source_file.h"
#include "replay/seeker/mechanisms/expression/flow_graph.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/flow/instruction.h"

namespace stopline::expression {

/// Describes one line in one copy of its function. A FunctionCopy usually owns it.
class StatementOrder {
  public:
    /// The lines of the inlined calls around an instruction, and then its own.
    using Position = std::vector<int>;
    struct Row {
        std::string_view file;
        int line = 0;
        bool begins = false; ///< The row begins a statement.
    };
    struct Step {
        Row row = {};
        Position position = {};
        bool stores = false;
        bool calls = false;
        bool reportsError = false; ///< it calls the Fortran library, which then ends the program
        flow::Instruction instruction = {};
    };

    using CodeReader = std::function<std::string(std::uint64_t address, std::uint64_t size)>;
    /// The decoded functions and the scanned sources, which the orders of several lines can share.
    class Cache;
    [[nodiscard]] static std::shared_ptr<Cache> newCache();
    StatementOrder(const Scope& scope, const CodeReader& read, std::shared_ptr<Cache> cache = newCache());

    /// The line's first instructions after the calls of the preceding statements. Usually that is `address`.
    [[nodiscard]] std::vector<std::uint64_t> stopsFor(std::uint64_t address) const;
    /// Says why a variable of the expression may not have its value at the scope's address. Usually empty.
    [[nodiscard]] std::string doubtAbout(const std::string& expression, const Scope& scope) const;

    [[nodiscard]] const FlowGraph& graph() const { return m_graph; }
    /// Empty unless the function is optimised.
    [[nodiscard]] const std::map<std::uint64_t, Step>& steps() const { return m_steps; }
    [[nodiscard]] std::string_view file() const { return m_file; }
    [[nodiscard]] const std::vector<source::Statement>& statementsOf(std::string_view file) const;
    [[nodiscard]] const debuginfo::FortranSource& fortranSourceOf(const std::string& path) const;
    /// The lines of the inlined calls around an instruction.
    [[nodiscard]] std::vector<debuginfo::CodeLine> callsAround(const Scope& scope,
                                                               std::uint64_t address) const;
    /// The line in this copy of the function to which an instruction belongs, or else 0.
    [[nodiscard]] int lineInFunction(std::uint64_t address) const;
    [[nodiscard]] bool isOfLine(std::uint64_t address) const { return lineInFunction(address) == m_line; }
    /// It belongs to any line of the statement.
    [[nodiscard]] bool isOwn(std::uint64_t address) const;

  private:
    using Addresses = std::set<std::uint64_t>;
    /// The instructions around a stop, up to the nearest calls.
    struct Surroundings {
        Addresses ahead;            ///< These come later in this iteration.
        Addresses behind;           ///< These come earlier in this iteration.
        Addresses earlier;          ///< as `behind`, with the previous iteration
        Addresses loop;             ///< All instructions of the innermost loop.
        bool isInStatement = false; ///< No statement begins at the stop.
    };

    struct Listing;

    /// A copy of the function's listing if one of its calls has a false line, or else that listing itself.
    [[nodiscard]] std::shared_ptr<const Listing> withTrueCalls(const std::shared_ptr<const Listing>& listing,
                                                               int line) const;
    [[nodiscard]] bool isEarlier(std::uint64_t address) const {
        return m_steps.at(address).position < m_first;
    }
    [[nodiscard]] Addresses headersAround(std::uint64_t address) const;
    [[nodiscard]] Addresses aheadOf(std::uint64_t address) const;
    /// Those of preceding statements that have still to run.
    [[nodiscard]] Addresses pendingCalls(std::uint64_t address) const;
    [[nodiscard]] Surroundings surroundingsOf(std::uint64_t address) const;
    [[nodiscard]] std::string doubtAbout(std::string_view file, const source::Statement& assignment,
                                         bool inMemory, const Surroundings& around) const;

    std::string m_directory;
    bool m_fortran;
    std::shared_ptr<Cache> m_cache;
    std::shared_ptr<const Listing> m_listing;
    const FlowGraph& m_graph;
    const std::map<std::uint64_t, Step>& m_steps;
    const std::multimap<std::uint64_t, Row>& m_rows;
    std::string_view m_file; ///< of the line
    Position m_first;        ///< of the line's statement
    int m_line;
    int m_lastLine;
};

} // namespace stopline::expression
