#include "gdbmi/debuginfo/dwarf_file.h"

#include <elfutils/libdwelf.h>
#include <fcntl.h>
#include <gelf.h>

namespace stopline::debuginfo {

namespace {

constexpr off_t kLeastMappedBytes = off_t{16} << 20;

bool hasLines(const ElfFile& file) {
    return file.hasSection(".debug_info") || file.hasSection(".zdebug_info");
}

/// Where debug information that was split off may be: by build id, and by the name that the file itself
/// gives.
std::vector<std::string> separatePlaces(const std::string& path, const ElfFile& file) {
    static const std::string root = "/usr/lib/debug";
    std::vector<std::string> places;
    if (const std::string hex = file.buildId(); hex.size() > 2) {
        places.push_back(root + "/.build-id/" + hex.substr(0, 2) + "/" + hex.substr(2) + ".debug");
    }
    GElf_Word checksum = 0;
    if (const char* link = dwelf_elf_gnu_debuglink(file.handle(), &checksum); link != nullptr) {
        const std::size_t slash = path.rfind('/');
        const std::string folder = slash == std::string::npos ? "." : path.substr(0, slash);
        places.push_back(folder + "/" + link);
        places.push_back(folder + "/.debug/" + link);
        places.push_back(root + folder + "/" + link);
    }
    return places;
}

} // namespace

DwarfFile::DwarfFile(const std::string& path)
    : DwarfFile(path, FileDescriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK))) {}

DwarfFile::DwarfFile(const std::string& path, FileDescriptor descriptor)
    : m_descriptor(descriptor.get()), m_code(std::move(descriptor)) {
    if (m_code.valid() && !hasLines(m_code)) {
        findSeparate(path);
    }
    const ElfFile& source = m_separate ? *m_separate : m_code;
    if (!hasLines(source)) {
        return;
    }
    if (::fstat(m_descriptor, &m_status) == 0 && m_status.st_size >= kLeastMappedBytes) {
        m_mapped.reset(elf_begin(m_descriptor, ELF_C_READ_MMAP, nullptr));
        std::size_t size = 0;
        const char* bytes = elf_rawfile(m_mapped.get(), &size);
        if (bytes == nullptr || !m_guard.emplace(bytes, size).isActive()) {
            m_mapped.reset();
        }
    }
    reopen();
}

void DwarfFile::reopen() {
    Elf* elf = m_mapped.get();
    if (elf == nullptr) {
        elf = m_separate ? m_separate->handle() : m_code.handle();
    }
    m_dwarf.reset(dwarf_begin_elf(elf, DWARF_C_READ, nullptr));
}

void DwarfFile::findSeparate(const std::string& path) {
    for (const std::string& place : separatePlaces(path, m_code)) {
        FileDescriptor descriptor(::open(place.c_str(), O_RDONLY | O_CLOEXEC));
        const int number = descriptor.get();
        auto candidate = std::make_unique<ElfFile>(std::move(descriptor));
        // Debug information of another build would give lines that are wrong but look right.
        if (hasLines(*candidate) && candidate->buildId() == m_code.buildId()) {
            m_separate = std::move(candidate);
            m_descriptor = number;
            return;
        }
    }
}

std::vector<FunctionSymbol> DwarfFile::functions() const {
    std::vector<FunctionSymbol> symbols =
        m_separate ? m_separate->functions() : std::vector<FunctionSymbol>();
    return symbols.empty() ? m_code.functions() : std::move(symbols);
}

bool DwarfFile::isOverwritten() const {
    if (!m_mapped) {
        return false;
    }
    MappingGuard::renewHandler();
    struct stat now = {};
    return ::fstat(m_descriptor, &now) != 0 || now.st_size != m_status.st_size ||
           now.st_mtim.tv_sec != m_status.st_mtim.tv_sec || now.st_mtim.tv_nsec != m_status.st_mtim.tv_nsec;
}

} // namespace stopline::debuginfo
