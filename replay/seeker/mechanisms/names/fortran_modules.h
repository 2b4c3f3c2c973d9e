#pragma once

#include "gdbmi/debuginfo/elf_file.h"
#include "replay/seeker/mechanisms/names/resolver.h"

#include <list>
#include <map>
#include <memory>

namespace stopline::names {

/// The modules that a process defines. Other files than the viewpoint's are opened only on demand. The
/// resolver of Fortran names owns it.
class FortranModules {
  public:
    explicit FortranModules(const Viewpoint& from);

    [[nodiscard]] std::optional<Dwarf_Die> find(const std::string& name);
    [[nodiscard]] const std::map<std::string, Dwarf_Die>& all();
    /// The entry lies in another file, and ends with this object.
    [[nodiscard]] bool isForeign(Dwarf_Die entry) const;

  private:
    void add(Dwarf* dwarf);

    std::vector<std::string> m_unopened;
    Entries m_ownUnits;
    std::list<FileDescriptor> m_descriptors;
    std::vector<std::unique_ptr<Dwarf, decltype(&dwarf_end)>> m_opened;
    std::map<std::string, Dwarf_Die> m_modules;
};

} // namespace stopline::names
