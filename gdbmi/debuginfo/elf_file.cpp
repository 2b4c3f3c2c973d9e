#include "gdbmi/debuginfo/elf_file.h"

#include <algorithm>
#include <climits>
#include <cstring>
#include <fcntl.h>
#include <gelf.h>
#include <unistd.h>

namespace stopline::debuginfo {

namespace {

/// Bounds what a damaged header can make libelf allocate.
constexpr std::uint64_t kMostSegmentBytes = 1 << 20;

std::vector<GElf_Phdr> segmentsOf(Elf* elf, GElf_Word type) {
    std::vector<GElf_Phdr> found;
    std::size_t count = 0;
    GElf_Phdr segment;
    for (std::size_t i = 0; elf_getphdrnum(elf, &count) == 0 && i < count &&
                            gelf_getphdr(elf, static_cast<int>(i), &segment) != nullptr;
         ++i) {
        if (segment.p_type == type) {
            found.push_back(segment);
        }
    }
    return found;
}

Elf_Data* chunkOf(Elf* elf, std::uint64_t offset, std::uint64_t bytes, Elf_Type type) {
    return offset > INT64_MAX ? nullptr
                              : elf_getdata_rawchunk(elf, static_cast<std::int64_t>(offset),
                                                     std::min(bytes, kMostSegmentBytes), type);
}

std::string textAt(Elf* elf, std::uint64_t offset, std::uint64_t mostBytes) {
    const Elf_Data* data = chunkOf(elf, offset, std::min<std::uint64_t>(mostBytes, PATH_MAX), ELF_T_BYTE);
    const char* text = data != nullptr ? static_cast<const char*>(data->d_buf) : nullptr;
    return text != nullptr ? std::string(text, ::strnlen(text, data->d_size)) : std::string();
}

template <typename Visit>
void forEachSection(Elf* elf, Visit visit) {
    GElf_Shdr header;
    for (Elf_Scn* section = nullptr; (section = elf_nextscn(elf, section)) != nullptr;) {
        if (gelf_getshdr(section, &header) != nullptr) {
            visit(section, header);
        }
    }
}

template <typename Visit>
void forEachDefinition(Elf* elf, GElf_Word table, Visit visit) {
    forEachSection(elf, [&](Elf_Scn* section, const GElf_Shdr& header) {
        Elf_Data* data = header.sh_type == table ? elf_getdata(section, nullptr) : nullptr;
        GElf_Sym symbol;
        for (int i = 0; data != nullptr && i < INT_MAX && gelf_getsym(data, i, &symbol) != nullptr; ++i) {
            const bool defined = symbol.st_shndx != SHN_UNDEF;
            if (const char* name = defined ? elf_strptr(elf, header.sh_link, symbol.st_name) : nullptr) {
                visit(symbol, name);
            }
        }
    });
}

template <typename Visit>
void forEachFunction(Elf* elf, GElf_Word table, Visit visit) {
    forEachDefinition(elf, table, [&](const GElf_Sym& symbol, const char* name) {
        if (GELF_ST_TYPE(symbol.st_info) == STT_FUNC) {
            visit(symbol, name);
        }
    });
}

std::string buildIdIn(Elf_Data* notes) {
    GElf_Nhdr note;
    std::size_t name = 0;
    std::size_t content = 0;
    for (std::size_t at = 0;
         notes != nullptr && (at = gelf_getnote(notes, at, &note, &name, &content)) > 0;) {
        const auto* bytes = static_cast<const unsigned char*>(notes->d_buf);
        if (note.n_type == NT_GNU_BUILD_ID && note.n_namesz == 4 &&
            std::memcmp(bytes + name, "GNU", 4) == 0) {
            constexpr std::string_view kDigits = "0123456789abcdef";
            std::string hex;
            for (std::size_t i = content; i < content + note.n_descsz; ++i) {
                hex += {kDigits[bytes[i] >> 4], kDigits[bytes[i] & 15]};
            }
            return hex;
        }
    }
    return {};
}

} // namespace

ElfFile::ElfFile(const std::string& path)
    : ElfFile(FileDescriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC))) {}

ElfFile::ElfFile(FileDescriptor descriptor) : m_file(std::move(descriptor)) {
    static const bool ready = elf_version(EV_CURRENT) != EV_NONE;
    m_elf = ready && m_file.valid() ? elf_begin(m_file.get(), ELF_C_READ, nullptr) : nullptr;
    if (elf_kind(m_elf) != ELF_K_ELF) {
        elf_end(std::exchange(m_elf, nullptr));
    }
}

ElfFile::~ElfFile() {
    elf_end(m_elf);
}

ElfFile::Kind ElfFile::kind() const {
    GElf_Ehdr header;
    if (gelf_getehdr(m_elf, &header) == nullptr) {
        return Kind::None;
    }
    if (header.e_type == ET_EXEC || header.e_type == ET_DYN) {
        return Kind::Program;
    }
    return header.e_type == ET_CORE ? Kind::Core : Kind::Other;
}

ElfFile::Architecture ElfFile::architecture() const {
    GElf_Ehdr header;
    return gelf_getehdr(m_elf, &header) != nullptr
               ? Architecture{header.e_machine, header.e_ident[EI_CLASS], header.e_ident[EI_DATA]}
               : Architecture();
}

std::string ElfFile::Architecture::name() const {
    switch (machine) {
    case EM_386:
        return "32-bit x86";
    case EM_X86_64:
        return "x86-64";
    case EM_ARM:
        return "32-bit ARM";
    case EM_AARCH64:
        return "AArch64";
    case EM_PPC64:
        return "PowerPC 64";
    case EM_RISCV:
        return "RISC-V";
    case EM_S390:
        return "S/390";
    default:
        return "machine type " + std::to_string(machine);
    }
}

std::string ElfFile::buildId() const {
    // A stripped program may lack sections, and the segments of a separate debug file are not in it.
    std::string id;
    forEachSection(m_elf, [&id](Elf_Scn* section, const GElf_Shdr& header) {
        if (id.empty() && header.sh_type == SHT_NOTE) {
            id = buildIdIn(elf_getdata(section, nullptr));
        }
    });
    for (const GElf_Phdr& notes : segmentsOf(m_elf, PT_NOTE)) {
        if (id.empty()) {
            id = buildIdIn(chunkOf(m_elf, notes.p_offset, notes.p_filesz,
                                   notes.p_align == 8 ? ELF_T_NHDR8 : ELF_T_NHDR));
        }
    }
    return id;
}

std::string ElfFile::interpreter() const {
    const std::vector<GElf_Phdr> found = segmentsOf(m_elf, PT_INTERP);
    return found.empty() ? std::string() : textAt(m_elf, found[0].p_offset, found[0].p_filesz);
}

std::vector<std::string> ElfFile::neededLibraries() const {
    std::vector<std::uint64_t> offsets;
    std::uint64_t strings = 0;
    for (const GElf_Phdr& dynamic : segmentsOf(m_elf, PT_DYNAMIC)) {
        Elf_Data* data = chunkOf(m_elf, dynamic.p_offset, dynamic.p_filesz, ELF_T_DYN);
        GElf_Dyn entry;
        for (int i = 0; gelf_getdyn(data, i, &entry) != nullptr && entry.d_tag != DT_NULL; ++i) {
            if (entry.d_tag == DT_NEEDED) {
                offsets.push_back(entry.d_un.d_val);
            } else if (entry.d_tag == DT_STRTAB) {
                strings = entry.d_un.d_ptr;
            }
        }
    }
    std::vector<std::string> names;
    for (const GElf_Phdr& load : segmentsOf(m_elf, PT_LOAD)) {
        for (const std::uint64_t offset : offsets) {
            if (const std::uint64_t inside = strings + offset - load.p_vaddr; inside < load.p_filesz) {
                names.push_back(textAt(m_elf, load.p_offset + inside, load.p_filesz - inside));
            }
        }
    }
    return names;
}

bool ElfFile::hasSection(std::string_view name) const {
    std::size_t names = 0;
    bool found = false;
    if (elf_getshdrstrndx(m_elf, &names) == 0) {
        forEachSection(m_elf, [&](Elf_Scn*, const GElf_Shdr& header) {
            const char* text = elf_strptr(m_elf, names, header.sh_name);
            found = found || (text != nullptr && name == text);
        });
    }
    return found;
}

std::vector<FunctionSymbol> ElfFile::functions() const {
    std::vector<FunctionSymbol> found;
    for (const GElf_Word table : {SHT_SYMTAB, SHT_DYNSYM}) {
        if (found.empty()) {
            forEachFunction(m_elf, table, [&found](const GElf_Sym& symbol, const char* name) {
                found.push_back({symbol.st_value, symbol.st_size, name});
            });
        }
    }
    std::ranges::sort(found, {}, &FunctionSymbol::begin);
    return found;
}

bool ElfFile::definesFunction(std::string_view name) const {
    bool found = false;
    for (const GElf_Word table : {SHT_SYMTAB, SHT_DYNSYM}) {
        forEachFunction(m_elf, table,
                        [&](const GElf_Sym&, const char* defined) { found = found || name == defined; });
    }
    return found;
}

bool ElfFile::exports(std::string_view name) const {
    bool found = false;
    forEachDefinition(m_elf, SHT_DYNSYM,
                      [&](const GElf_Sym&, const char* defined) { found = found || name == defined; });
    return found;
}

std::map<std::uint64_t, std::string> ElfFile::imports() const {
    std::map<std::uint64_t, std::string> names;
    forEachSection(m_elf, [&](Elf_Scn* section, const GElf_Shdr& header) {
        Elf_Scn* table = header.sh_type == SHT_RELA ? elf_getscn(m_elf, header.sh_link) : nullptr;
        GElf_Shdr tableHeader;
        if (table == nullptr || gelf_getshdr(table, &tableHeader) == nullptr) {
            return;
        }
        GElf_Rela entry;
        GElf_Sym symbol;
        for (int i = 0; i < INT_MAX && gelf_getrela(elf_getdata(section, nullptr), i, &entry) != nullptr;
             ++i) {
            const auto number = int(GELF_R_SYM(entry.r_info));
            if (number > 0 && gelf_getsym(elf_getdata(table, nullptr), number, &symbol) != nullptr) {
                const char* name = elf_strptr(m_elf, tableHeader.sh_link, symbol.st_name);
                names[entry.r_offset] = name != nullptr ? name : "";
            }
        }
    });
    return names;
}

std::string ElfFile::bytesAt(std::uint64_t address, std::size_t count) const {
    for (const GElf_Phdr& load : segmentsOf(m_elf, PT_LOAD)) {
        if (const std::uint64_t inside = address - load.p_vaddr; inside < load.p_filesz) {
            std::string bytes(std::min({count, load.p_filesz - inside, kMostSegmentBytes}), '\0');
            const ssize_t got =
                ::pread(m_file.get(), bytes.data(), bytes.size(), off_t(load.p_offset + inside));
            return bytes.substr(0, std::size_t(std::max<ssize_t>(got, 0)));
        }
    }
    return {};
}

std::optional<std::uint64_t> ElfFile::addressOf(std::uint64_t offset) const {
    for (const GElf_Phdr& load : segmentsOf(m_elf, PT_LOAD)) {
        if (offset - load.p_offset < load.p_filesz) {
            return load.p_vaddr + (offset - load.p_offset);
        }
    }
    return std::nullopt;
}

} // namespace stopline::debuginfo
