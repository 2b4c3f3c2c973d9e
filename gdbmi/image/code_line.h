#pragma once

#include <cstdint>
#include <string>

namespace stopline::image {

/// The source of an instruction.
struct CodeLine {
    std::string file; ///< absolute where the debug information allows
    int line = 0;     ///< 0: unknown
    std::string function;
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

} // namespace stopline::image
