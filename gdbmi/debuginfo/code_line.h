#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace stopline::debuginfo {

/// The source of an instruction.
struct CodeLine {
    std::string file; ///< The path is absolute where the debug information allows.
    int line = 0;     ///< It is 0 if the line is unknown.
    std::string function;
    bool approximate = false;           ///< The line table is wrong here, and the line is a guess.
    std::vector<CodeLine> callers = {}; ///< The function was inlined into these, innermost first.
};

/// A row of a DWARF line table.
struct LineRow {
    std::uint64_t address = 0;
    /// The name is as the compiler wrote it, and is valid while the debug information is open.
    const char* file = nullptr;
    int line = 0;
    unsigned discriminator = 0;
    bool statement = false;
    bool endsSequence = false;
};

} // namespace stopline::debuginfo
