#include "gdbmi/debuginfo/unit_tables.h"

#include "gdbmi/debuginfo/dwarf_lines.h"

#include <dwarf.h>
#include <fcntl.h>

namespace stopline::debuginfo {

UnitTables::UnitTables(const Loaded& code, const Loaded& debugInformation)
    : m_code(code.path), m_codeBias(code.bias),
      m_file(::open(debugInformation.path.c_str(), O_RDONLY | O_CLOEXEC)), m_bias(debugInformation.bias) {
    open();
}

void UnitTables::open() {
    m_dwarf.reset(m_file.valid() ? dwarf_begin(m_file.get(), DWARF_C_READ) : nullptr);
    m_keptRows = 0;
}

std::vector<UnitTables::Range> UnitTables::ranges() const {
    std::vector<Range> all;
    Dwarf_Die root;
    std::uint8_t type = 0;
    for (Dwarf_CU* unit = nullptr;
         m_dwarf && dwarf_get_units(m_dwarf.get(), unit, &unit, nullptr, &type, &root, nullptr) == 0;) {
        Dwarf_Addr base = 0;
        Dwarf_Addr begin = 0;
        Dwarf_Addr end = 0;
        for (std::ptrdiff_t next = 0; (type == DW_UT_compile || type == DW_UT_skeleton) &&
                                      (next = dwarf_ranges(&root, next, &base, &begin, &end)) > 0;) {
            all.push_back({begin + m_bias, end + m_bias, dwarf_dieoffset(&root)});
        }
    }
    return all;
}

UnitTables::Table UnitTables::read(std::uint64_t unit) {
    // libdw keeps each table until the file is closed, with about 60 bytes per row.
    constexpr std::size_t kMostKeptRows = 300'000;
    if (m_keptRows > kMostKeptRows) {
        open();
    }
    Dwarf_Die root;
    if (dwarf_offdie(m_dwarf.get(), unit, &root) == nullptr) {
        return {};
    }
    Dwarf_Attribute attribute;
    const char* directory = dwarf_formstring(dwarf_attr(&root, DW_AT_comp_dir, &attribute));
    Table table{directory != nullptr ? directory : "", lineRowsOf(&root)};
    m_keptRows += table.rows.size();
    const PassedLines passed(root, m_sources);
    std::map<const char*, std::string> paths;
    for (LineRow& row : table.rows) {
        row.address += m_bias;
        std::string& path = paths[row.file];
        if (path.empty()) {
            path = sourcePath(&root, row.file);
        }
        row.statement = row.statement && !passed.contains(path, row.line);
    }
    return table;
}

std::string UnitTables::codeAt(std::uint64_t address, std::size_t count) const {
    return m_code.bytesAt(address - m_codeBias, count);
}

} // namespace stopline::debuginfo
