// From a source line to the addresses at which its executions begin.
#pragma once

#include "gdbmi/debuginfo/dies.h"
#include "replay/seeker/mechanisms/expression/fortran_loops.h"
#include "replay/seeker/mechanisms/expression/scope.h"

#include <map>
#include <optional>
#include <vector>

struct Dwfl_Module;

namespace stopline::expression {

struct LineCode {
    std::string file;
    int line = 0;
    std::string function;
    bool optimised = false;
    bool besideLoop = false; ///< see FlowGraph::hasInnerLoopNear()
    /// By address. All are missing if gdb has to evaluate the expression; `whyGdb` then says why.
    std::map<std::uint64_t, Term> evaluators;
    std::string whyGdb;
    std::string doubt;                     ///< see StatementOrder::doubtAbout()
    std::map<std::uint64_t, Scope> scopes; ///< by the same addresses
};

/// The code of a process.
struct ProgramCode {
    std::vector<Dwfl_Module*> modules;
    std::function<std::string(std::uint64_t address, std::uint64_t size)> read;
    /// Moves the entry of a function to the end of its prologue, and returns other addresses as they are. 0
    /// for an address outside the program's functions.
    std::function<std::uint64_t(std::uint64_t address)> skipPrologue;
    std::vector<std::string> files = {}; ///< all that the process has loaded
};

/// The error for a unit that has no debuginfo::contentOf().
[[nodiscard]] std::runtime_error missingSplitFile(Dwarf_Die unit);

/// The moments at which the head of a loop is visited.
enum class HeadVisits : std::uint8_t { Tests, Entries };

/// Finds a line, or else the next one with code, and compiles the expression for it. `file` is the end of a
/// path.
[[nodiscard]] std::optional<LineCode> findLine(const ProgramCode& program, const std::string& file, int line,
                                               const std::string& expression, HeadVisits heads);

/// Searches the units that have the `known` addresses of the line. Throws std::runtime_error if their debug
/// information cannot be read.
[[nodiscard]] std::vector<LinePiece> findLinePieces(debuginfo::ProcessImage& image, const std::string& file,
                                                    int line, const std::vector<std::uint64_t>& known);

} // namespace stopline::expression
