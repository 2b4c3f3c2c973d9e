#include "gdbmi/debuginfo/link_facts.h"

#include <filesystem>
#include <gelf.h>

namespace stopline::debuginfo {

namespace {

std::uint64_t firstAddressOf(Elf* elf) {
    GElf_Phdr segment;
    for (int i = 0; gelf_getphdr(elf, i, &segment) != nullptr; ++i) {
        if (segment.p_type == PT_LOAD) {
            return segment.p_vaddr;
        }
    }
    return 0;
}

/// The others come from the start-up code, or from link-time optimisation.
bool isProgramSource(const std::filesystem::path& name) {
    return name.has_extension() && name.extension() != ".o" && !name.native().starts_with("crt") &&
           name != "abi-note.c" && name != "init.c" && name != "elf-init.c" && name != "offloadstuff.c";
}

} // namespace

LinkFacts::LinkFacts(const ElfFile& file) {
    Elf* const elf = file.handle();
    const std::uint64_t start = firstAddressOf(elf);
    GElf_Shdr header;
    for (Elf_Scn* section = elf_nextscn(elf, nullptr); gelf_getshdr(section, &header) != nullptr;
         section = elf_nextscn(elf, section)) {
        const auto textAt = [&](std::size_t offset) {
            const char* text = elf_strptr(elf, header.sh_link, offset);
            return std::string(text != nullptr ? text : "");
        };
        const bool hasSymbols = header.sh_type == SHT_DYNSYM || header.sh_type == SHT_SYMTAB;
        Elf_Data* data =
            hasSymbols || header.sh_type == SHT_DYNAMIC ? elf_getdata(section, nullptr) : nullptr;
        GElf_Sym symbol;
        for (int i = 0; hasSymbols && gelf_getsym(data, i, &symbol) != nullptr; ++i) {
            const int type = GELF_ST_TYPE(symbol.st_info);
            if (type == STT_OBJECT && header.sh_type == SHT_DYNSYM && symbol.st_shndx != SHN_UNDEF) {
                variables[textAt(symbol.st_name)] = symbol.st_value - start;
            } else if (type == STT_FILE && isProgramSource(textAt(symbol.st_name))) {
                sources.insert(std::filesystem::path(textAt(symbol.st_name)).stem());
            }
        }
        GElf_Dyn entry;
        for (int i = 0; !hasSymbols && gelf_getdyn(data, i, &entry) != nullptr; ++i) {
            if (entry.d_tag == DT_RUNPATH) {
                runPath = textAt(entry.d_un.d_val);
            }
        }
    }
}

} // namespace stopline::debuginfo
