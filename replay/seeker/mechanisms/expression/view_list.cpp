#include "replay/seeker/mechanisms/expression/view_list.h"

#include <dwarf.h>
#include <gelf.h>

namespace stopline::expression {

std::optional<ViewList> ViewList::of(Dwarf_Die variable) {
    Dwarf_Attribute attribute;
    Dwarf_Word offset = 0;
    Dwarf_Half version = 0;
    std::uint8_t type = 0;
    std::uint8_t offsetBytes = 0;
    if (dwarf_attr(&variable, DW_AT_GNU_locviews, &attribute) == nullptr ||
        dwarf_formudata(&attribute, &offset) != 0 ||
        dwarf_cu_info(variable.cu, &version, &type, nullptr, nullptr, nullptr, nullptr, &offsetBytes) != 0) {
        return std::nullopt;
    }
    if (version >= 5 &&
        type == DW_UT_split_compile) { // there GCC counts from the end of the section's header
        offset += offsetBytes == 8 ? 20 : 12;
    }
    const std::string wanted = version >= 5 ? ".debug_loclists" : ".debug_loc";
    Elf* file = dwarf_getelf(dwarf_cu_getdwarf(variable.cu));
    std::size_t names = 0;
    elf_getshdrstrndx(file, &names);
    for (Elf_Scn* section = nullptr; (section = elf_nextscn(file, section)) != nullptr;) {
        GElf_Shdr header;
        const char* name =
            gelf_getshdr(section, &header) != nullptr ? elf_strptr(file, names, header.sh_name) : nullptr;
        const Elf_Data* data = name != nullptr && (name == wanted || name == wanted + ".dwo")
                                   ? elf_getdata(section, nullptr)
                                   : nullptr;
        if (data != nullptr && data->d_buf != nullptr && offset < data->d_size) {
            return ViewList(
                std::span(static_cast<const unsigned char*>(data->d_buf), data->d_size).subspan(offset));
        }
    }
    return std::nullopt;
}

std::uint64_t ViewList::next() {
    std::uint64_t value = 0;
    for (unsigned shift = 0; shift < 64 && !m_bytes.empty(); shift += 7) { // unsigned LEB128
        const unsigned byte = m_bytes.front();
        m_bytes = m_bytes.subspan(1);
        value |= std::uint64_t{byte & 0x7f} << shift;
        if (byte < 0x80) {
            break;
        }
    }
    return value;
}

} // namespace stopline::expression
