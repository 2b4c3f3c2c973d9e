#pragma once

#include "gdbmi/debuginfo/dwarf_lines.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "gdbmi/debuginfo/fortran_source.h"
#include "gdbmi/debuginfo/variables.h"

#include <map>

namespace stopline::debuginfo {

/// Compares the MPI calls in the machine code of a file with their Fortran source. Addresses are those of the
/// last byte of a call. The ElfFile and the DwarfLines must outlive it. It is not thread-safe.
class FortranCalls {
  public:
    FortranCalls(const ElfFile& file, DwarfLines& lines) : m_file(file), m_lines(lines) {}

    /// gfortran gives a call through a generic interface, as those of `use mpi` are, the line of the
    /// construct around it.
    void correctLine(std::uint64_t address, CodeLine& place);
    /// Like correctLine(), but it also accepts the first byte of a call. It corrects only unoptimised code,
    /// where the line is certain.
    void correctStop(std::uint64_t address, CodeLine& place);
    /// There is no result for mpi_f08, whose ierror is optional.
    [[nodiscard]] std::optional<WrittenCall> writtenCall(std::uint64_t address, const CodeLine& place);

  private:
    /// The symbol, or an empty string if the code is no call of an imported function.
    [[nodiscard]] std::string calleeOf(std::string_view code, std::uint64_t end);
    [[nodiscard]] std::string calleeAt(std::uint64_t address);
    [[nodiscard]] const FortranSource& sourceOf(const std::string& path);

    const ElfFile& m_file;
    DwarfLines& m_lines;
    std::optional<std::map<std::uint64_t, std::string>> m_imports;
    std::map<std::string, FortranSource> m_sources;
};

} // namespace stopline::debuginfo
