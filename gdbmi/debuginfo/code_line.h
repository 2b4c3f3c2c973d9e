#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace stopline::debuginfo {

/// The source of an instruction.
struct CodeLine {
    std::string file; ///< absolute where the debug information allows
    int line = 0;     ///< 0: unknown
    std::string function;
    bool approximate = false;           ///< the line table is wrong here, and the line is a guess
    std::vector<CodeLine> callers = {}; ///< into which the function was inlined, innermost first
};

/// A row of a DWARF line table.
struct LineRow {
    std::uint64_t address = 0;
    const char* file = nullptr; ///< as the compiler wrote it; valid while the debug information is open
    int line = 0;
    unsigned discriminator = 0;
    bool statement = false;
    bool endsSequence = false;
};

} // namespace stopline::debuginfo
