#include "gdbmi/debuginfo/debug_file.h"

#include "gdbmi/debuginfo/dwarf_file.h"
#include "gdbmi/debuginfo/dwarf_lines.h"
#include "gdbmi/debuginfo/dwarf_variables.h"
#include "gdbmi/debuginfo/fortran_calls.h"
#include "gdbmi/debuginfo/function_names.h"
#include "gdbmi/debuginfo/merged_calls.h"

#include <fcntl.h>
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

FileDescriptor openFile(const std::string& path) {
    return FileDescriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
}

} // namespace

/// Member order matters: what is below uses what is above.
struct DebugFile::Contents {
    DwarfFile debug;
    const ElfFile& file = debug.code();
    std::optional<DwarfLines> lines;
    std::optional<DwarfVariables> variables;
    std::optional<FortranCalls> fortran;
    std::optional<MergedCalls> merged;
    std::vector<FunctionSymbol> symbols;

    Contents(const std::string& path, FileDescriptor fd) : debug(path, std::move(fd)), symbols(debug.functions()) {
        if (Dwarf* dwarf = debug.dwarf()) {
            lines.emplace(dwarf);
            variables.emplace(dwarf);
            fortran.emplace(file, *lines);
            merged.emplace(file, *lines);
        }
    }

    [[nodiscard]] CodeLine lineAt(std::uint64_t address) {
        CodeLine found = lines ? lines->at(address).value_or(CodeLine()) : CodeLine();
        if (found.line > 0) {
            fortran->correctLine(address, found);
            found.approximate = found.approximate || !otherLines(address, found.line).empty();
        }
        return found;
    }

    [[nodiscard]] std::vector<int> otherLines(std::uint64_t address, int own) {
        std::set<int> others;
        for (const auto& [entry, line] : merged ? merged->entriesOf(address) : MergedCalls::Entries()) {
            others.insert(line);
        }
        others.erase(own);
        return {others.begin(), others.end()};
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
    if (m_contents != nullptr && m_contents->debug.isOverwritten()) {
        m_contents = std::make_unique<Contents>(m_path, FileDescriptor());
    }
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

CodeLine DebugFile::lineAt(std::uint64_t address) {
    const std::lock_guard opening(m_openLock);
    open();
    return m_contents->lineAt(address);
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
    Statements found = address && m_contents->lines ? m_contents->lines->statementsAt(*address) : Statements();
    if (found.own.line > 0 && found.starts.empty()) {
        m_contents->fortran->correctStop(*address, found.own);
    }
    return found;
}

std::vector<int> DebugFile::otherLinesAt(std::uint64_t fileOffset) {
    const int own = at(fileOffset).line;
    const std::lock_guard opening(m_openLock);
    open();
    const auto address = m_contents->file.addressOf(fileOffset);
    return address ? m_contents->otherLines(*address, own) : std::vector<int>();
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
