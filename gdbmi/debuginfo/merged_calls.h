#pragma once

#include "gdbmi/debuginfo/dwarf_lines.h"
#include "gdbmi/debuginfo/elf_file.h"

#include <map>
#include <set>

namespace stopline::debuginfo {

/// An optimiser gives the calls of one function in several branches a single call instruction, which has the
/// line of one of them. The other statements prepare their arguments, and then go on in that code. The
/// ElfFile and the DwarfLines must outlive this object. It is not thread-safe.
class MergedCalls {
  public:
    /// The lines of the other statements, by the addresses from which control runs into the call. If
    /// such code also runs before the call's own statement, that statement has an entry too.
    using Entries = std::map<std::uint64_t, int>;
    /// The names that stand before a parenthesis in a statement. Those of Fortran are in lower case.
    struct Callees {
        int firstLine = 0;
        int lastLine = 0;
        std::set<std::string> names = {};
    };

    MergedCalls(const ElfFile& file, DwarfLines& lines) : m_file(file), m_lines(lines) {}

    /// `address` is that of the last byte of a call, as the linker has assigned it. The result is empty
    /// unless the call serves several statements.
    [[nodiscard]] Entries entriesOf(std::uint64_t address);

  private:
    const ElfFile& m_file;
    DwarfLines& m_lines;
    std::map<std::string, std::vector<Callees>> m_sources;
    std::set<const void*> m_examined;           ///< These are the entries of functions.
    std::map<std::uint64_t, Entries> m_entries; ///< The keys are return addresses.
};

} // namespace stopline::debuginfo
