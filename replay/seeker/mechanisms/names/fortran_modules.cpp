#include "replay/seeker/mechanisms/names/fortran_modules.h"

#include "gdbmi/debuginfo/dwarf_lines.h"

#include <algorithm>
#include <dwarf.h>
#include <fcntl.h>
#include <filesystem>

namespace stopline::names {

FortranModules::FortranModules(const Viewpoint& from)
    : m_unopened(from.files), m_ownUnits(debuginfo::unitsOf(from.dwarf)) {
    add(from.dwarf);
}

void FortranModules::add(Dwarf* dwarf) {
    for (Dwarf_Die unit : debuginfo::unitsOf(dwarf)) {
        for (const Dwarf_Die child : debuginfo::isFortranUnit(&unit) ? childrenOf(unit) : Entries()) {
            if (tagOf(child) == DW_TAG_module && !attributeOf(child, DW_AT_declaration)) {
                m_modules.emplace(nameOf(child), child);
            }
        }
    }
}

std::optional<Dwarf_Die> FortranModules::find(const std::string& name) {
    const bool isStandard = name == "mpi" || name == "mpi_f08" || name == "omp_lib" ||
                            name.starts_with("iso_") || name.starts_with("ieee_");
    return m_modules.contains(name) || (!isStandard && all().contains(name))
               ? std::optional(m_modules.at(name))
               : std::nullopt;
}

const std::map<std::string, Dwarf_Die>& FortranModules::all() {
    for (const std::string& path : std::exchange(m_unopened, {})) {
        // A process also maps devices.
        if (std::error_code error; std::filesystem::is_regular_file(path, error)) {
            FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
            if (Dwarf* dwarf = dwarf_begin(file.get(), DWARF_C_READ)) {
                m_descriptors.push_back(std::move(file));
                add(m_opened.emplace_back(dwarf, dwarf_end).get());
            }
        }
    }
    return m_modules;
}

bool FortranModules::isForeign(Dwarf_Die entry) const {
    return std::ranges::count(m_ownUnits, entry.cu, &Dwarf_Die::cu) == 0;
}

} // namespace stopline::names
