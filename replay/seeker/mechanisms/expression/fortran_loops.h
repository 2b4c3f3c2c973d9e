// GNU Fortran marks a statement where its addresses are computed, which is often before its loop.
#pragma once

#include "gdbmi/debuginfo/fortran_source.h"
#include "replay/seeker/mechanisms/expression/flow_graph.h"

#include <functional>

namespace stopline::expression {

struct FortranLine {
    const debuginfo::FortranSource& source;
    int number = 0;
    std::map<std::uint64_t, bool>
        rows; ///< its addresses in one function, and whether a statement begins there
    std::function<int(std::uint64_t address)> lineAt;
    bool mayBeSplit = false; ///< the compiler was told to vectorise or unroll loops
};

/// Code that executes a line inside a DO loop: a version of the innermost DO loop, or straight code that does
/// its first or last iterations.
struct LinePiece {
    std::vector<std::uint64_t> entries; ///< each execution passes one of them; they need not be rows
    std::vector<std::uint64_t> rows;    ///< all of the line's addresses in the piece
};

/// An array statement's own loops do not count. Empty outside of DO loops.
[[nodiscard]] std::vector<LinePiece> piecesInDoLoops(const FlowGraph& graph, const FortranLine& line);

} // namespace stopline::expression
