#pragma once

#include "replay/seeker/mechanisms/expression/flow_graph.h"
#include "replay/seeker/mechanisms/expression/location.h"
#include "replay/seeker/mechanisms/expression/scope.h"

#include <span>

namespace stopline::expression {

/// A row of the line table that begins a statement of the frame's own function.
struct StatementStart {
    std::uint64_t view = 0;
    int line = 0;
    int column = 0;

    /// It begins the declaration whose name stands at `name`.
    [[nodiscard]] bool declares(const StatementStart& name) const {
        return line == name.line && column <= name.column;
    }
};

struct FrameVariable {
    Dwarf_Die die = {};
    std::vector<LocationRange> ranges = {};
    bool parameter = false;
    /// The headers of the loops around its scope. Each iteration has a new variable.
    std::set<std::uint64_t> restarts = {};
    /// The instructions at which it has a location, and from which it can live until the stop.
    std::set<std::uint64_t> visible = {};
    bool visibleAtStop = false;
    StatementStart declaration = {}; ///< Its line is zero if no row marks the declaration.

    [[nodiscard]] bool isVisibleIn(const FlowGraph::Loop& loop) const;
    /// Null where it has no location.
    [[nodiscard]] const LocationRange* rangeAt(LocationRange::Point point) const;
};

/// What DWARF and the machine code tell about one call, which may be inlined, and about its variables.
/// Analyses the function of one stopped frame. The search for last values owns it.
class FrameCode {
  public:
    using CodeReader = std::function<std::string(std::uint64_t address, std::uint64_t size)>;
    /// The frame stands in the instruction at `point`, in the call that is inlined `inlineDepth` times. If
    /// `line` begins there, the later statements at that address have not run. Throws Unsupported.
    FrameCode(const CodeReader& read, const CodePoint& point, int inlineDepth, int line);

    [[nodiscard]] const FlowGraph& graph() const { return *m_graph; }
    [[nodiscard]] std::uint64_t entry() const { return m_entry; }
    [[nodiscard]] bool contains(std::uint64_t address) const;
    /// The instruction and the view at which the frame stands.
    [[nodiscard]] LocationRange::Point stop() const { return m_stop; }
    /// The view in which the instruction itself runs.
    [[nodiscard]] std::uint64_t lastViewAt(std::uint64_t address) const;
    [[nodiscard]] std::span<const StatementStart> statementsAt(std::uint64_t address) const;
    /// There is one start for each statement, in the order of the source. Otherwise they are scattered.
    [[nodiscard]] bool marksStatements() const { return m_marksStatements; }
    /// As FrameVariable::declaration. Each call begins there.
    [[nodiscard]] StatementStart declaration() const { return declarationOf(m_blocks.front()); }
    /// Returns the line of an instruction, or 0 if that is in another file than the frame's function.
    [[nodiscard]] int lineAt(std::uint64_t address) const;
    /// Returns the line of the statement with the next lower address.
    [[nodiscard]] int lineBefore(std::uint64_t address) const;

    /// `line` is that of its declaration. It has no ranges if the compiler has removed it.
    [[nodiscard]] FrameVariable variable(const std::string& name, int line) const;
    [[nodiscard]] StorageTerm storageAt(const FrameVariable& variable, LocationRange::Point point) const;
    /// An instruction that the frame has passed. After its last execution, the frame has passed every moment
    /// at which one of the variables had its last location.
    [[nodiscard]] std::uint64_t anchorOf(std::span<const FrameVariable> variables) const;

  private:
    [[nodiscard]] StatementStart declarationOf(Dwarf_Die die) const;
    void findBlocks(int inlineDepth);
    /// Returns the addresses of all rows.
    std::set<std::uint64_t> readRows();
    void findVisibility(FrameVariable& variable, Dwarf_Die block) const;

    CodePoint m_point;
    std::vector<Dwarf_Die> m_blocks; ///< the frame's function, and the blocks in it down to the stop
    std::map<std::uint64_t, std::string> m_code;
    std::uint64_t m_entry = 0;
    std::optional<FlowGraph> m_graph;
    std::map<std::uint64_t, StatementStart> m_lastRows; ///< at each address; without columns
    std::map<std::uint64_t, std::vector<StatementStart>> m_statements;
    LocationRange::Point m_stop;
    bool m_marksStatements = false;
};

} // namespace stopline::expression
