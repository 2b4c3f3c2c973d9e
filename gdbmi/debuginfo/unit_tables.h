// The line tables of a loaded file, one unit at a time. Not thread-safe.
#pragma once

#include "gdbmi/debuginfo/code_line.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "gdbmi/debuginfo/function_source.h"

#include <elfutils/libdw.h>

#include <memory>

namespace stopline::debuginfo {

/// Reads the line tables of one loaded file. The caller of ProcessImage::unitTablesOf() owns it. It keeps its
/// files open, so they may be unloaded or replaced meanwhile. All addresses are run-time ones.
class UnitTables {
  public:
    /// A file, and the difference between its run-time addresses and the linker's.
    struct Loaded {
        std::string path;
        std::uint64_t bias = 0;
    };
    struct Range {
        std::uint64_t begin = 0;
        std::uint64_t end = 0;
        std::uint64_t unit = 0;
    };
    /// Its names are valid until the next read().
    struct Table {
        const char* directory = "";
        std::vector<LineRow> rows;
    };

    UnitTables(const Loaded& code, const Loaded& debugInformation);

    /// The code of all units, in the order of the units. It reads no line table.
    [[nodiscard]] std::vector<Range> ranges() const;
    /// A row of code that is passed over is no statement; see Statements.
    [[nodiscard]] Table read(std::uint64_t unit);
    [[nodiscard]] std::string codeAt(std::uint64_t address, std::size_t count) const;

  private:
    void open();

    ElfFile m_code;
    std::uint64_t m_codeBias;
    FileDescriptor m_file;
    std::uint64_t m_bias;
    std::unique_ptr<Dwarf, decltype(&dwarf_end)> m_dwarf{nullptr, dwarf_end};
    std::size_t m_keptRows = 0; ///< This many rows are kept by `m_dwarf`.
    FunctionSources m_sources;
};

} // namespace stopline::debuginfo
