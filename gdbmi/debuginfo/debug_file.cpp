#include "gdbmi/debuginfo/debug_file.h"

#include "gdbmi/debuginfo/dwarf_lines.h"
#include "gdbmi/debuginfo/dwarf_variables.h"
#include "gdbmi/debuginfo/fortran_calls.h"
#include "gdbmi/debuginfo/function_names.h"

#include <elfutils/libdw.h>
#include <elfutils/libdwelf.h>
#include <fcntl.h>
#include <gelf.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace stopline::debuginfo {

/// What makes two files the same one, unchanged.
struct DebugFile::Identity {
    dev_t device;
    ino_t inode;
    off_t size;
    std::int64_t modified; ///< nanoseconds
    friend auto operator<=>(const Identity&, const Identity&) = default;

    static std::optional<Identity> from(const struct stat& status) {
        if (!S_ISREG(status.st_mode)) {
            return std::nullopt;
        }
        return Identity{status.st_dev, status.st_ino, status.st_size,
                        std::int64_t{status.st_mtim.tv_sec} * 1'000'000'000 + status.st_mtim.tv_nsec};
    }
};

namespace {

struct DwarfEnd {
    void operator()(Dwarf* dwarf) const { dwarf_end(dwarf); }
};

FileDescriptor openFile(const std::string& path) {
    return FileDescriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
}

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

/// Member order matters: what is below uses what is above.
struct DebugFile::Contents {
    ElfFile file;
    std::unique_ptr<ElfFile>
        separate; ///< holds the debug information, and mostly the symbols, when not in `file`
    std::unique_ptr<Dwarf, DwarfEnd> dwarf;
    std::optional<DwarfLines> lines;
    std::optional<DwarfVariables> variables;
    std::optional<FortranCalls> fortran;
    std::vector<FunctionSymbol> symbols;

    Contents(const std::string& path, FileDescriptor fd) : file(std::move(fd)) {
        if (file.valid() && !hasLines(file)) {
            findSeparate(path);
        }
        const ElfFile& source = separate != nullptr ? *separate : file;
        if (hasLines(source)) {
            dwarf.reset(dwarf_begin_elf(source.handle(), DWARF_C_READ, nullptr));
            if (dwarf != nullptr) {
                lines.emplace(dwarf.get());
                variables.emplace(dwarf.get());
                fortran.emplace(file, *lines);
            }
        }
        symbols = source.functions();
        if (symbols.empty() && separate != nullptr) {
            symbols = file.functions();
        }
    }

    void findSeparate(const std::string& path) {
        for (const std::string& place : separatePlaces(path, file)) {
            auto candidate = std::make_unique<ElfFile>(place);
            // Debug information of another build would give lines that are wrong but look right.
            if (hasLines(*candidate) && candidate->buildId() == file.buildId()) {
                separate = std::move(candidate);
                return;
            }
        }
    }

    [[nodiscard]] CodeLine lineAt(std::uint64_t address) {
        CodeLine found = lines ? lines->at(address).value_or(CodeLine()) : CodeLine();
        if (found.line > 0) {
            fortran->correctLine(address, found);
        }
        return found;
    }

    [[nodiscard]] std::string symbolAt(std::uint64_t address) const {
        auto next = std::upper_bound(symbols.begin(), symbols.end(), address,
                                     [](std::uint64_t value, const FunctionSymbol& s) { return value < s.begin; });
        if (next == symbols.begin()) {
            return {};
        }
        --next;
        const bool covered = next->size == 0 || address - next->begin < next->size;
        return covered ? readableFunctionName(next->name) : std::string();
    }
};

DebugFile::DebugFile(std::string path, FileDescriptor fd) : m_path(std::move(path)), m_fd(std::move(fd)) {}

DebugFile::~DebugFile() = default;

std::shared_ptr<DebugFile> DebugFile::atPath(const std::string& path) {
    static std::mutex lock;
    static std::map<Identity, std::weak_ptr<DebugFile>> known;

    struct stat status {};
    const auto identity = ::stat(path.c_str(), &status) == 0 ? Identity::from(status) : std::nullopt;
    if (!identity) {
        return nullptr;
    }
    const std::lock_guard guard(lock);
    std::erase_if(known, [](const auto& entry) { return entry.second.expired(); });
    std::shared_ptr<DebugFile> file = known[*identity].lock();
    if (file == nullptr) {
        file.reset(new DebugFile(path, FileDescriptor()));
        file->m_identity = std::make_unique<Identity>(*identity);
        known[*identity] = file;
    }
    return file;
}

std::shared_ptr<DebugFile> DebugFile::ofDescriptor(const std::string& formerPath, FileDescriptor fd) {
    return std::shared_ptr<DebugFile>(new DebugFile(formerPath, std::move(fd)));
}

std::string DebugFile::name() const {
    return m_path.substr(m_path.rfind('/') + 1);
}

void DebugFile::open() {
    if (m_contents == nullptr) {
        FileDescriptor fd = m_identity == nullptr ? std::move(m_fd) : openFile(m_path);
        struct stat status {};
        // A file that has been replaced since the process was looked at is not the process's any more.
        if (m_identity != nullptr && fd.valid() &&
            (::fstat(fd.get(), &status) != 0 || Identity::from(status) != *m_identity)) {
            fd = FileDescriptor();
        }
        m_contents = std::make_unique<Contents>(m_path, std::move(fd));
    }
}

std::vector<ProgramVariable> DebugFile::variablesAt(const trace::BufferPlace& place) {
    const std::lock_guard opening(m_openLock);
    open();
    if (!m_contents->lines) {
        return {};
    }
    if (place.code == 0) {
        return m_contents->variables->staticsAt(place);
    }
    const auto function = m_contents->lines->functionOf(place.code);
    return function ? DwarfVariables::localsAt(*function, place) : std::vector<ProgramVariable>();
}

std::optional<WrittenCall> DebugFile::writtenCallAt(std::uint64_t address) {
    const std::lock_guard opening(m_openLock);
    open();
    const CodeLine place = m_contents->lineAt(address);
    return place.line > 0 && !place.approximate ? m_contents->fortran->writtenCall(address, place) : std::nullopt;
}

Statements DebugFile::statementsAt(std::uint64_t fileOffset) {
    const std::lock_guard opening(m_openLock);
    open();
    const auto address = m_contents->file.addressOf(fileOffset);
    return address && m_contents->lines ? m_contents->lines->statementsAt(*address) : Statements();
}

CodeLine DebugFile::at(std::uint64_t fileOffset) {
    {
        const std::shared_lock reading(m_cacheLock);
        if (const auto known = m_cache.find(fileOffset); known != m_cache.end()) {
            return known->second;
        }
    }
    CodeLine found;
    {
        const std::lock_guard opening(m_openLock);
        open();
        if (const auto address = m_contents->file.addressOf(fileOffset)) {
            found = m_contents->lineAt(*address);
            if (found.function.empty()) {
                found.function = m_contents->symbolAt(*address);
            }
        }
    }
    const std::unique_lock writing(m_cacheLock);
    return m_cache.emplace(fileOffset, found).first->second;
}

} // namespace stopline::debuginfo
