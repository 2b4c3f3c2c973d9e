#include "gdbmi/debuginfo/code_in_file.h"

#include <elfutils/libdwfl.h>
#include <gelf.h>

namespace stopline::debuginfo {

std::string_view codeInFile(Dwfl_Module* module, std::uint64_t address, std::uint64_t size) {
    GElf_Addr bias = 0;
    Elf* file = dwfl_module_getelf(module, &bias);
    std::size_t fileBytes = 0;
    const char* contents = elf_rawfile(file, &fileBytes);
    GElf_Phdr segment;
    for (int i = 0; contents != nullptr && gelf_getphdr(file, i, &segment) != nullptr; ++i) {
        const std::uint64_t offset = address - bias - segment.p_vaddr;
        if (segment.p_type == PT_LOAD && offset < segment.p_filesz &&
            segment.p_offset + offset + size <= fileBytes) {
            return {contents + segment.p_offset + offset, size};
        }
    }
    return {};
}

} // namespace stopline::debuginfo
