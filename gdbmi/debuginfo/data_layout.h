#pragma once

#include "gdbmi/debuginfo/elf_file.h"

namespace stopline::debuginfo {

/// Where a program or a library keeps its variables. Addresses are the linker's.
struct DataLayout {
    struct Part {
        std::string name;
        std::uint64_t begin = 0;
        std::uint64_t size = 0;
    };
    std::string soname;
    std::uint64_t begin = 0; ///< of all loaded segments, as the next one
    std::uint64_t end = 0;
    std::vector<Part> sections; ///< writable, without the loader's tables and thread-local variables
    std::vector<Part> copies;   ///< variables of libraries that the linker has moved into those

    [[nodiscard]] static DataLayout of(const ElfFile& file);
};

/// Those in the symbol tables.
[[nodiscard]] std::vector<DataLayout::Part> variablesOf(const ElfFile& file);

} // namespace stopline::debuginfo
