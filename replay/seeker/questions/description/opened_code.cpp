#include "replay/seeker/questions/description/opened_code.h"

#include "gdbmi/debuginfo/dwarf_lines.h"

#include <fcntl.h>
#include <gelf.h>

namespace stopline::description {

OpenedCode::OpenedCode(const LoadedCode& code)
    : m_file(::open(code.file.c_str(), O_RDONLY | O_CLOEXEC)),
      m_dwarf(m_file.valid() ? dwarf_begin(m_file.get(), DWARF_C_READ) : nullptr, dwarf_end) {
    Elf* elf = dwarf_getelf(m_dwarf.get());
    std::size_t names = 0;
    if (elf == nullptr || elf_getshdrstrndx(elf, &names) != 0 ||
        (!code.buildId.empty() && debuginfo::ElfFile(code.file).buildId() != code.buildId)) {
        return;
    }
    GElf_Shdr header;
    for (Elf_Scn* section = nullptr;
         (section = elf_nextscn(elf, section)) != nullptr && gelf_getshdr(section, &header) != nullptr;) {
        if (const char* name = elf_strptr(elf, names, header.sh_name);
            name != nullptr && std::string_view(name) == ".text") {
            bias = code.text - header.sh_addr;
            address = code.address - bias;
            debuginfo::DwarfLines lines(m_dwarf.get());
            function = lines.functionOf(address);
            root = lines.unitOf(address).value_or(root);
        }
    }
}

std::optional<expression::Scope> OpenedCode::scopeAt(const std::string& file, int line, int callLine) const {
    const expression::CodePoint point{
        .address = address + bias, .bias = bias, .knowsEntry = true, .asGdb = true, .hasInputs = true};
    const auto unit = root.addr != nullptr ? debuginfo::contentOf(root) : std::nullopt;
    if (!unit) {
        return std::nullopt;
    }
    auto scope = callLine != 0 ? expression::Scope::ofFrame(point, *unit, callLine, file, line)
                               : expression::Scope::at(point, *unit, file, line);
    if (scope) {
        scope->dwarf = dwarf();
    }
    return scope;
}

} // namespace stopline::description
