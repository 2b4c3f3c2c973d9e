#include "tracelib/preload/base/dynamic_module.h"

#include "tracelib/preload/base/pages.h"

#include <algorithm>
#include <sys/mman.h>

namespace stopline::preload {

namespace {

/// The section DT_GNU_HASH: a Bloom filter, and buckets of consecutive symbols.
struct GnuHashTable {
    explicit GnuHashTable(const std::uint32_t* words)
        : firstSymbol(words[1]), shift(words[3]),
          filter(reinterpret_cast<const std::uint64_t*>(words + 4), words[2]),
          buckets(reinterpret_cast<const std::uint32_t*>(filter.data() + filter.size()), words[0]) {}

    [[nodiscard]] bool mayHave(std::uint32_t hash) const {
        const std::uint64_t bits = std::uint64_t{1} << hash % 64 | std::uint64_t{1} << (hash >> shift) % 64;
        return !buckets.empty() && (filter[hash / 64 & (filter.size() - 1)] & bits) == bits;
    }
    /// The symbol's hash. Its lowest bit marks the end of a bucket.
    [[nodiscard]] std::uint32_t chainAt(std::uint32_t symbol) const {
        return buckets.data()[buckets.size() + symbol - firstSymbol];
    }

    std::uint32_t firstSymbol;
    std::uint32_t shift;
    std::span<const std::uint64_t> filter;
    std::span<const std::uint32_t> buckets;
};

constexpr ElfW(Half) kOutdatedVersion = 0x8000; ///< a flag in a version number
constexpr ElfW(Half) kFirstVersionNumber = 2;

/// The entries of the version tables are linked by offsets. An offset of 0 ends a list.
template <typename Entry>
const Entry* linkedEntry(const void* from, ElfW(Word) offset) {
    return offset != 0 ? fromWord<const Entry*>(toWord(from) + offset) : nullptr;
}

} // namespace

const ElfW(Phdr) * LoadedModule::segmentAt(Word address, ElfW(Word) type) const {
    const auto found = std::ranges::find_if(segments, [&](const ElfW(Phdr) & segment) {
        return segment.p_type == type && std::uint64_t(address - base) - segment.p_vaddr < segment.p_memsz;
    });
    return found != segments.end() ? &*found : nullptr;
}

void forEachModule(Call<const LoadedModule&> visit) {
    dl_iterate_phdr(
        [](dl_phdr_info* module, std::size_t, void* given) {
            const LoadedModule one{
                module->dlpi_name, Word(module->dlpi_addr), {module->dlpi_phdr, module->dlpi_phnum}};
            return (*static_cast<Call<const LoadedModule&>*>(given))(one) < 0 ? 1 : 0;
        },
        &visit);
}

LoadedModule moduleAt(Word address) {
    LoadedModule found;
    forEachModule([&](const LoadedModule& module) {
        if (module.segmentAt(address) == nullptr) {
            return 0;
        }
        found = module;
        return -1;
    });
    return found;
}

DynamicModule::DynamicModule(const LoadedModule& module) : m_module(module) {
    const auto segment = std::ranges::find(module.segments, ElfW(Word){PT_DYNAMIC}, &ElfW(Phdr)::p_type);
    if (segment == module.segments.end()) {
        return;
    }
    Word entries[DT_JMPREL + 1] = {};
    Word versionEntries[DT_VERSIONTAGNUM] = {};
    Word gnuHash = 0;
    std::size_t relative = 0; // they come first, and name no symbol
    for (const auto* entry = fromWord<const ElfW(Dyn)*>(module.base + Word(segment->p_vaddr));
         entry->d_tag != DT_NULL; ++entry) {
        if (std::size_t(entry->d_tag) < std::size(entries)) {
            entries[entry->d_tag] = Word(entry->d_un.d_val);
        } else if (std::size_t(DT_VERSIONTAGIDX(entry->d_tag)) < std::size(versionEntries)) {
            versionEntries[DT_VERSIONTAGIDX(entry->d_tag)] = Word(entry->d_un.d_val);
        }
        gnuHash = entry->d_tag == DT_GNU_HASH ? Word(entry->d_un.d_val) : gnuHash;
        relative = entry->d_tag == DT_RELACOUNT ? entry->d_un.d_val : relative;
    }
    // glibc has relocated the addresses in a writable dynamic section.
    const auto address = [&](Word value) {
        return value != 0 && value < module.base ? value + module.base : value;
    };
    const auto table = [&](int start, int bytes) {
        return std::span(fromWord<const ElfW(Rela)*>(address(entries[start])),
                         std::size_t(entries[bytes]) / sizeof(ElfW(Rela)));
    };
    m_symbols = fromWord<Symbol*>(address(entries[DT_SYMTAB]));
    m_strings = fromWord<const char*>(address(entries[DT_STRTAB]));
    m_gnuHash = fromWord<const std::uint32_t*>(address(gnuHash));
    m_oldHash = fromWord<const std::uint32_t*>(address(entries[DT_HASH]));
    const auto versionTable = [&](int tag) { return address(versionEntries[DT_VERSIONTAGIDX(tag)]); };
    m_versionNumbers = fromWord<const ElfW(Half)*>(versionTable(DT_VERSYM));
    m_definedVersions = fromWord<const ElfW(Verdef)*>(versionTable(DT_VERDEF));
    m_neededVersions = fromWord<const ElfW(Verneed)*>(versionTable(DT_VERNEED));
    const auto data = table(DT_RELA, DT_RELASZ);
    m_relocations[0] = data.subspan(std::min(relative, data.size()));
    m_relocations[1] = table(DT_JMPREL, DT_PLTRELSZ);
}

const Symbol* DynamicModule::definitionAt(std::uint32_t index, const SymbolName& name) const {
    const Symbol& symbol = m_symbols[index];
    return symbol.st_shndx != SHN_UNDEF && ELF64_ST_BIND(symbol.st_info) != STB_LOCAL &&
                   nameOf(symbol) == name.text
               ? &symbol
               : nullptr;
}

ElfW(Half) DynamicModule::versionNumberOf(const Symbol& symbol) const {
    return m_versionNumbers != nullptr ? m_versionNumbers[&symbol - m_symbols] : VER_NDX_GLOBAL;
}

std::string_view DynamicModule::versionOf(const Symbol& symbol) const {
    const int number = versionNumberOf(symbol) & ~kOutdatedVersion;
    if (number < kFirstVersionNumber) {
        return {};
    }
    for (const auto* own = m_definedVersions; own != nullptr;
         own = linkedEntry<ElfW(Verdef)>(own, own->vd_next)) {
        if (const auto* name = linkedEntry<ElfW(Verdaux)>(own, own->vd_aux);
            own->vd_ndx == number && name != nullptr) {
            return m_strings + name->vda_name;
        }
    }
    for (const auto* file = m_neededVersions; file != nullptr;
         file = linkedEntry<ElfW(Verneed)>(file, file->vn_next)) {
        for (const auto* needed = linkedEntry<ElfW(Vernaux)>(file, file->vn_aux); needed != nullptr;
             needed = linkedEntry<ElfW(Vernaux)>(needed, needed->vna_next)) {
            if ((needed->vna_other & ~kOutdatedVersion) == number) {
                return m_strings + needed->vna_name;
            }
        }
    }
    return {};
}

Word DynamicModule::functionOf(const Symbol& symbol) const {
    const Word address = addressOf(symbol);
    return ELF64_ST_TYPE(symbol.st_info) == STT_GNU_IFUNC ? fromWord<Word (*)()>(address)() : address;
}

const Symbol* DynamicModule::find(const SymbolName& name) const {
    return findIf(name, [](const Symbol&) { return true; });
}

const Symbol* DynamicModule::findCurrent(const SymbolName& name) const {
    return findIf(name, [this](const Symbol& symbol) { return versionNumberOf(symbol) < kOutdatedVersion; });
}

const Symbol* DynamicModule::find(const SymbolName& name, std::string_view version) const {
    if (!version.empty()) {
        return findIf(name, [&](const Symbol& symbol) {
            return versionNumberOf(symbol) < kFirstVersionNumber || versionOf(symbol) == version;
        });
    }
    const Symbol* oldest = findIf(name, [this](const Symbol& symbol) {
        return (versionNumberOf(symbol) & ~kOutdatedVersion) <= kFirstVersionNumber;
    });
    return oldest != nullptr ? oldest : findCurrent(name);
}

const Symbol* DynamicModule::findIf(const SymbolName& name, Call<const Symbol&> accepts) const {
    if (m_gnuHash == nullptr) {
        return findByOldHash(name, accepts);
    }
    const GnuHashTable table(m_gnuHash);
    std::uint32_t index = table.mayHave(name.hash) ? table.buckets[name.hash % table.buckets.size()] : 0;
    for (; index != 0; index = (table.chainAt(index) & 1) != 0 ? 0 : index + 1) {
        if (const Symbol* symbol =
                (table.chainAt(index) ^ name.hash) <= 1 ? definitionAt(index, name) : nullptr;
            symbol != nullptr && accepts(*symbol) != 0) {
            return symbol;
        }
    }
    return nullptr;
}

/// DT_HASH has the numbers of buckets and symbols, the first symbol of each bucket, and each one's successor.
const Symbol* DynamicModule::findByOldHash(const SymbolName& name, Call<const Symbol&> accepts) const {
    if (m_oldHash == nullptr || m_oldHash[0] == 0) {
        return nullptr;
    }
    std::uint32_t hash = 0;
    for (const char c : name.text) {
        hash = hash * 16 + static_cast<unsigned char>(c);
        hash = (hash ^ (hash >> 24 & 0xf0)) & 0x0fff'ffff;
    }
    const std::uint32_t* successors = m_oldHash + 2 + m_oldHash[0];
    for (std::uint32_t index = m_oldHash[2 + hash % m_oldHash[0]]; index != 0; index = successors[index]) {
        if (const Symbol* symbol = definitionAt(index, name); symbol != nullptr && accepts(*symbol) != 0) {
            return symbol;
        }
    }
    return nullptr;
}

/// It walks the shorter table, whose stored hashes rule out most names unread.
bool DynamicModule::sharesDefinition(const DynamicModule& other,
                                     bool (*counts)(const Symbol&, std::string_view name)) const {
    const bool hashed = m_gnuHash != nullptr && other.m_gnuHash != nullptr;
    const bool otherIsShorter =
        hashed && GnuHashTable(other.m_gnuHash).buckets.size() < GnuHashTable(m_gnuHash).buckets.size();
    const DynamicModule& walked = otherIsShorter ? other : *this;
    return std::ranges::any_of(walked.symbols(), [&](const Symbol& symbol) {
        if (hashed) {
            const GnuHashTable searched(otherIsShorter ? m_gnuHash : other.m_gnuHash);
            const std::uint32_t hash =
                GnuHashTable(walked.m_gnuHash).chainAt(std::uint32_t(&symbol - walked.m_symbols));
            if (!searched.mayHave(hash) && !searched.mayHave(hash ^ 1U)) {
                return false;
            }
        }
        const SymbolName name(walked.nameOf(symbol));
        const Symbol* own = otherIsShorter ? find(name) : &symbol;
        return own != nullptr && counts(*own, name.text) && other.find(name) != nullptr;
    });
}

std::span<Symbol> DynamicModule::symbols() const {
    if (m_gnuHash == nullptr) {
        return {m_symbols, m_oldHash != nullptr ? m_oldHash[1] : 0};
    }
    const GnuHashTable table(m_gnuHash);
    std::uint32_t last = table.buckets.empty() ? 0 : std::ranges::max(table.buckets);
    if (last == 0) {
        return {};
    }
    while ((table.chainAt(last) & 1) == 0) {
        ++last;
    }
    return {m_symbols + table.firstSymbol, m_symbols + last + 1};
}

void DynamicModule::changeImports(Call<const Symbol&, Word> change) const {
    visitImports(change, true);
}

void DynamicModule::changeNewImports(Call<const Symbol&, Word> change) const {
    visitImports(change, false);
}

void DynamicModule::visitImports(Call<const Symbol&, Word> change, bool seals) const {
    for (const auto relocations : m_relocations) {
        for (const ElfW(Rela) & relocation : relocations) {
            if (!machine::storesAddress(ELF64_R_TYPE(relocation.r_info)) || relocation.r_addend != 0) {
                continue;
            }
            const Word slot = m_module.base + Word(relocation.r_offset);
            const Word before = *fromWord<const Word*>(slot);
            if (const Word after = change(m_symbols[ELF64_R_SYM(relocation.r_info)], before);
                after != before) {
                storeImport(slot, after, seals);
            }
        }
    }
}

void DynamicModule::storeImport(Word slot, Word value, bool seals) const {
    const Word pageBytes = toWord(machine::pageBytes());
    const ElfW(Phdr)* segment = m_module.segmentAt(slot);
    if (segment == nullptr || (segment->p_flags & PF_W) == 0) {
        return;
    }
    // The loader has protected the pages that end in this segment.
    const Word page = slot / pageBytes * pageBytes;
    const bool sealed = m_module.segmentAt(page + pageBytes - 1, PT_GNU_RELRO) != nullptr;
    if (!sealed || kernel(SYS_mprotect, page, pageBytes, PROT_READ | PROT_WRITE) == 0) {
        *fromWord<Word*>(slot) = value;
    }
    if (sealed && seals) {
        kernel(SYS_mprotect, page, pageBytes, PROT_READ);
    }
}

void DynamicModule::changeSymbols(std::span<const Symbol> symbols, Call<> change) const {
    const ElfW(Phdr)* segment = m_module.segmentAt(toWord(symbols.data()));
    if (segment == nullptr) {
        return;
    }
    const AddressRange pages =
        AddressRange{std::uint64_t(toWord(symbols.data())), symbols.size_bytes()}.wholePages();
    const int usual = PROT_READ | ((segment->p_flags & PF_X) != 0 ? PROT_EXEC : 0) |
                      ((segment->p_flags & PF_W) != 0 ? PROT_WRITE : 0);
    if (kernel(SYS_mprotect, pages.begin, pages.bytes, usual | PROT_WRITE) == 0) {
        change();
        kernel(SYS_mprotect, pages.begin, pages.bytes, usual);
    }
}

} // namespace stopline::preload
