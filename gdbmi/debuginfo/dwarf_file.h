// The debug information of a program or library, which may lie in a separate file.
#pragma once

#include "gdbmi/debuginfo/elf_file.h"
#include "gdbmi/debuginfo/mapping_guard.h"

#include <elfutils/libdw.h>
#include <sys/stat.h>

#include <memory>

namespace stopline::debuginfo {

/// Owns the open files and libdw's handle for one program or library. A small file is copied into memory, so
/// it may be overwritten afterwards. A large one is mapped, so that only the units in use take memory.
/// Overwriting it causes no bus error.
class DwarfFile {
  public:
    /// `path` is the name that the file has or had.
    DwarfFile(const std::string& path, FileDescriptor descriptor);
    explicit DwarfFile(const std::string& path);

    [[nodiscard]] const ElfFile& code() const { return m_code; }
    /// Null if there is no debug information.
    [[nodiscard]] Dwarf* dwarf() const { return m_dwarf.get(); }
    /// Like ElfFile::functions(). A separate file usually has the symbols too.
    [[nodiscard]] std::vector<FunctionSymbol> functions() const;
    /// Returns true if the contents of dwarf() have changed since it was opened.
    [[nodiscard]] bool isOverwritten() const;
    /// Frees the line tables that libdw keeps. The earlier dwarf() and its entries become invalid.
    void reopen();

  private:
    void findSeparate(const std::string& path);

    int m_descriptor; ///< It refers to the file with the debug information. `m_code` or `m_separate` owns it.
    ElfFile m_code;
    std::unique_ptr<ElfFile> m_separate;
    struct stat m_status = {};
    std::unique_ptr<Elf, decltype(&elf_end)> m_mapped{nullptr, elf_end};
    std::optional<MappingGuard> m_guard;
    std::unique_ptr<Dwarf, decltype(&dwarf_end)> m_dwarf{nullptr, dwarf_end};
};

} // namespace stopline::debuginfo
