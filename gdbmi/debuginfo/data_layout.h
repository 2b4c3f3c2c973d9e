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
    std::uint64_t begin = 0; ///< `begin` and `end` enclose all loaded segments.
    std::uint64_t end = 0;
    /// These are the writable sections, without the loader's tables and thread-local variables.
    std::vector<Part> sections;
    std::vector<Part> copies; ///< The linker has moved these variables of libraries into those sections.

    [[nodiscard]] static DataLayout of(const ElfFile& file);
};

/// Returns the variables in the file's symbol tables.
[[nodiscard]] std::vector<DataLayout::Part> variablesOf(const ElfFile& file);

} // namespace stopline::debuginfo
