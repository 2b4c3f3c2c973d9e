#pragma once

#include "gdbmi/debuginfo/elf_file.h"
#include "replay/seeker/mechanisms/expression/scope.h"

namespace stopline::description {

/// An instruction in a process. Addresses in the descriptions are those of that process too.
struct LoadedCode {
    std::string file;       ///< with the debug information
    std::string buildId;    ///< It is empty if the id is unknown.
    std::uint64_t text = 0; ///< where the section .text is loaded
    std::uint64_t address = 0;
};

/// Keeps the file of a LoadedCode open. Its DWARF entries and scopes are valid as long as it lives.
class OpenedCode {
  public:
    explicit OpenedCode(const LoadedCode& code);
    /// As Scope::ofFrame(), or without `callLine` as Scope::at(). It is for terms with inputs.
    [[nodiscard]] std::optional<expression::Scope> scopeAt(const std::string& file, int line,
                                                           int callLine = 0) const;
    [[nodiscard]] Dwarf* dwarf() const { return m_dwarf.get(); }

    std::uint64_t bias = 0;
    std::uint64_t address = 0; ///< the linker's
    std::optional<Dwarf_Die> function;
    Dwarf_Die root = {};

  private:
    FileDescriptor m_file;
    std::unique_ptr<Dwarf, decltype(&dwarf_end)> m_dwarf;
};

} // namespace stopline::description
