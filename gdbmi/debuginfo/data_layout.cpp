#include "gdbmi/debuginfo/data_layout.h"

#include <algorithm>
#include <gelf.h>

namespace stopline::debuginfo {

namespace {

std::string stringOf(Elf* elf, std::size_t table, std::size_t offset) {
    const char* text = elf_strptr(elf, table, offset);
    return text != nullptr ? text : "";
}

bool holdsVariables(const GElf_Shdr& header, const std::string& name) {
    return (header.sh_type == SHT_PROGBITS || header.sh_type == SHT_NOBITS) &&
           (header.sh_flags & (SHF_ALLOC | SHF_WRITE | SHF_TLS)) == (SHF_ALLOC | SHF_WRITE) &&
           !name.starts_with(".got") && !name.starts_with(".plt") && !name.ends_with(".rel.ro") &&
           name != ".relro_padding";
}

/// Only a copy relocation has the address of its own symbol, and lies in memory without contents.
void addCopies(Elf* elf, Elf_Scn* relocations, const GElf_Shdr& header,
               std::vector<DataLayout::Part>& copies) {
    Elf_Scn* table = elf_getscn(elf, header.sh_link);
    GElf_Shdr tableHeader;
    if (gelf_getshdr(table, &tableHeader) == nullptr) {
        return;
    }
    Elf_Data* entries = elf_getdata(relocations, nullptr);
    Elf_Data* symbols = elf_getdata(table, nullptr);
    GElf_Rela entry;
    GElf_Sym symbol;
    GElf_Shdr home;
    for (int i = 0; gelf_getrela(entries, i, &entry) != nullptr; ++i) {
        if (gelf_getsym(symbols, int(GELF_R_SYM(entry.r_info)), &symbol) != nullptr && symbol.st_size != 0 &&
            symbol.st_value == entry.r_offset &&
            gelf_getshdr(elf_getscn(elf, symbol.st_shndx), &home) != nullptr && home.sh_type == SHT_NOBITS) {
            copies.push_back(
                {stringOf(elf, tableHeader.sh_link, symbol.st_name), symbol.st_value, symbol.st_size});
        }
    }
}

} // namespace

DataLayout DataLayout::of(const ElfFile& file) {
    DataLayout layout;
    Elf* elf = file.handle();
    std::size_t names = 0;
    if (elf_getshdrstrndx(elf, &names) != 0) {
        return layout;
    }
    GElf_Phdr segment;
    for (int i = 0; gelf_getphdr(elf, i, &segment) != nullptr; ++i) {
        if (segment.p_type == PT_LOAD) {
            layout.begin = layout.end == 0 ? segment.p_vaddr - segment.p_offset : layout.begin;
            layout.end = std::max(layout.end, segment.p_vaddr + segment.p_memsz);
        }
    }
    GElf_Shdr header;
    for (Elf_Scn* section = nullptr;
         (section = elf_nextscn(elf, section)) != nullptr && gelf_getshdr(section, &header) != nullptr;) {
        if (const std::string name = stringOf(elf, names, header.sh_name); holdsVariables(header, name)) {
            layout.sections.push_back({name, header.sh_addr, header.sh_size});
        } else if (header.sh_type == SHT_RELA && !file.interpreter().empty()) {
            addCopies(elf, section, header, layout.copies);
        } else if (header.sh_type == SHT_DYNAMIC) {
            GElf_Dyn entry;
            for (int i = 0; gelf_getdyn(elf_getdata(section, nullptr), i, &entry) != nullptr; ++i) {
                if (entry.d_tag == DT_SONAME) {
                    layout.soname = stringOf(elf, header.sh_link, entry.d_un.d_val);
                }
            }
        }
    }
    return layout;
}

std::vector<DataLayout::Part> variablesOf(const ElfFile& file) {
    std::vector<DataLayout::Part> variables;
    GElf_Shdr header;
    GElf_Sym symbol;
    for (Elf_Scn* section = nullptr; (section = elf_nextscn(file.handle(), section)) != nullptr &&
                                     gelf_getshdr(section, &header) != nullptr;) {
        Elf_Data* table = header.sh_type == SHT_SYMTAB || header.sh_type == SHT_DYNSYM
                              ? elf_getdata(section, nullptr)
                              : nullptr;
        for (int i = 0; gelf_getsym(table, i, &symbol) != nullptr; ++i) {
            if (GELF_ST_TYPE(symbol.st_info) == STT_OBJECT) {
                variables.push_back({stringOf(file.handle(), header.sh_link, symbol.st_name), symbol.st_value,
                                     symbol.st_size});
            }
        }
    }
    return variables;
}

} // namespace stopline::debuginfo
