// What the linker has put into a program, as far as two builds of it are compared. It needs no libdw.
#pragma once

#include "gdbmi/debuginfo/elf_file.h"

#include <set>

namespace stopline::debuginfo {

struct LinkFacts {
    explicit LinkFacts(const ElfFile& file);

    /// The exported variables, with their distances from the start of the loaded file.
    std::map<std::string, std::uint64_t> variables;
    std::set<std::string> sources; ///< The file names lack directory and extension. A stripped file has none.
    std::string runPath;
};

} // namespace stopline::debuginfo
