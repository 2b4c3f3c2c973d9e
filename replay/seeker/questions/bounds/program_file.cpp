#include "replay/seeker/questions/bounds/program_file.h"

#include <elfutils/libdwfl.h>

#include <algorithm>
#include <gelf.h>

namespace stopline::bounds {

namespace {

std::vector<Range> offsetTablesOf(Elf* elf) {
    std::size_t names = 0;
    elf_getshdrstrndx(elf, &names);
    std::vector<Range> tables;
    GElf_Shdr header;
    for (Elf_Scn* section = nullptr; gelf_getshdr(section = elf_nextscn(elf, section), &header) != nullptr;) {
        const char* name = elf_strptr(elf, names, header.sh_name);
        if (name != nullptr && std::string_view(name).starts_with(".got")) {
            tables.push_back({header.sh_addr, header.sh_addr + header.sh_size});
        }
    }
    return tables;
}

} // namespace

ProgramFile::ProgramFile(Dwfl_Module* module)
    : m_module(module), m_variables(dwfl_module_getdwarf(module, &m_bias)) {
    GElf_Addr bias = 0;
    Elf* elf = dwfl_module_getelf(module, &bias);
    GElf_Phdr segment;
    for (int i = 0; gelf_getphdr(elf, i, &segment) != nullptr; ++i) {
        if (segment.p_type == PT_LOAD) {
            m_extent = {std::min(m_extent.begin, bias + segment.p_vaddr),
                        bias + segment.p_vaddr + segment.p_memsz};
        }
    }
    readRelocations(elf, bias);
    for (int i = 1, count = dwfl_module_getsymtab(module); i < count; ++i) {
        GElf_Sym symbol;
        GElf_Addr address = 0;
        if (dwfl_module_getsym_info(module, i, &symbol, &address, nullptr, nullptr, nullptr) != nullptr &&
            GELF_ST_TYPE(symbol.st_info) == STT_OBJECT && symbol.st_size != 0) {
            m_objects[address] = std::max(m_objects[address], address + symbol.st_size);
        }
    }
}

void ProgramFile::readRelocations(Elf* elf, Address bias) {
    const std::vector<Range> tables = offsetTablesOf(elf);
    GElf_Shdr header;
    for (Elf_Scn* section = nullptr; gelf_getshdr(section = elf_nextscn(elf, section), &header) != nullptr;) {
        Elf_Scn* symbols = header.sh_type == SHT_RELA ? elf_getscn(elf, header.sh_link) : nullptr;
        if (gelf_getshdr(symbols, &header) == nullptr) {
            continue;
        }
        GElf_Rela entry;
        for (int i = 0; gelf_getrela(elf_getdata(section, nullptr), i, &entry) != nullptr; ++i) {
            GElf_Sym symbol;
            if (std::ranges::any_of(tables, [&entry](Range one) { return one.holds(entry.r_offset); }) &&
                gelf_getsym(elf_getdata(symbols, nullptr), int(GELF_R_SYM(entry.r_info)), &symbol) !=
                    nullptr &&
                GELF_ST_TYPE(symbol.st_info) != STT_TLS) {
                const char* name = elf_strptr(elf, header.sh_link, symbol.st_name);
                m_linked[bias + entry.r_offset] = name != nullptr ? name : "";
            }
        }
    }
}

std::string ProgramFile::calleeOf(const flow::Instruction& branch, const AddressFlow::Reader& read) const {
    static const flow::Decoder decoder;
    const auto decodeAt = [&read](Address at) {
        return decoder.decode(read(at, processor::kLongestInstruction), at);
    };
    if (branch.branch == flow::Instruction::Branch::Jump && branch.fallsThrough) {
        return {};
    }
    std::optional<flow::Instruction> jump = branch.target() != 0 ? decodeAt(branch.target()) : branch;
    if (jump && jump->arguments.empty() && jump->fallsThrough) { // the mark of a branch target
        jump = decodeAt(jump->next);
    }
    const bool leaves = jump && jump->arguments.size() == 1 && (branch.target() == 0 || !jump->fallsThrough);
    const auto found = leaves ? m_linked.find(jump->arguments.front().constant) : m_linked.end();
    return found != m_linked.end() ? found->second : std::string();
}

void ProgramFile::describe(FlowContext& context, const AddressFlow::Reader& read) const {
    context.isData = [this](Address address) { return m_extent.holds(address); };
    context.linkedAddress = [this, &read](Address entry) {
        Address address = 0;
        if (m_linked.contains(entry)) {
            read(entry, sizeof address).copy(reinterpret_cast<char*>(&address), sizeof address);
        }
        return address;
    };
    context.calleeOf = [this, &read](const flow::Instruction& branch) { return calleeOf(branch, read); };
}

std::vector<ProgramFile::Static> ProgramFile::staticsIn(Range range) {
    std::vector<Static> found;
    for (const Static& one : m_variables.statics()) {
        if (one.address + m_bias < range.end && one.address + m_bias + one.bytes > range.begin) {
            found.emplace_back(one).address += m_bias;
        }
    }
    return found;
}

Range ProgramFile::objectAt(Address address) const {
    const auto next = m_objects.upper_bound(address);
    return next != m_objects.begin() && std::prev(next)->second > address
               ? Range{std::prev(next)->first, std::prev(next)->second}
               : Range();
}

} // namespace stopline::bounds
