#include "gdbmi/debuginfo/source_files.h"

#include "gdbmi/debuginfo/dwarf_file.h"

#include <dwarf.h>
#include <elfutils/libdw.h>
#include <filesystem>

namespace stopline::debuginfo {

std::set<std::string> unchangedSourcesOf(const std::string& program) {
    const DwarfFile file(program);
    std::set<std::string> sources;
    Dwarf_Die root;
    for (Dwarf_CU* unit = nullptr;
         file.dwarf() != nullptr &&
         dwarf_get_units(file.dwarf(), unit, &unit, nullptr, nullptr, &root, nullptr) == 0;) {
        Dwarf_Attribute attribute;
        const char* directory = dwarf_formstring(dwarf_attr(&root, DW_AT_comp_dir, &attribute));
        Dwarf_Files* files = nullptr;
        std::size_t count = 0;
        for (std::size_t i = 0; dwarf_getsrcfiles(&root, &files, &count) == 0 && i < count; ++i) {
            if (const char* name = dwarf_filesrc(files, i, nullptr, nullptr)) {
                sources.insert(
                    (std::filesystem::path(directory != nullptr ? directory : "") / name).lexically_normal());
            }
        }
    }
    std::error_code error;
    const auto builtAt = std::filesystem::last_write_time(program, error);
    std::erase_if(sources, [&](const std::string& path) {
        return path.starts_with("/usr/") || path.contains("/include/c++/") || path.contains("/lib/gcc/") ||
               !std::filesystem::is_regular_file(path, error) ||
               std::filesystem::last_write_time(path, error) > builtAt;
    });
    return sources;
}

} // namespace stopline::debuginfo
