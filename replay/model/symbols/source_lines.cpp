#include "replay/model/symbols/source_lines.h"

#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/debuginfo/build_identity.h"
#include "gdbmi/debuginfo/debug_file.h"
#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/base/native/native_text.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <vector>

namespace stopline::replay {

using debuginfo::DebugFile;

namespace {

/// Code of a file as it is mapped into the process.
struct Module {
    std::uint64_t begin;
    std::uint64_t end;
    std::uint64_t fileOffset;
    std::shared_ptr<DebugFile> file;
};

/// The call sites of all ranks hold these texts, so equal ones share their memory.
QString sharedText(const std::string& text) {
    static std::mutex lock;
    static std::unordered_map<std::string, QString> known;
    const std::lock_guard guard(lock);
    const auto [entry, added] = known.try_emplace(text);
    if (added) {
        entry->second = fromNative(text);
    }
    return entry->second;
}

SourceLine sourceLineOf(const debuginfo::CodeLine& code) {
    SourceLine line{sharedText(code.file), code.line, sharedText(code.function), {}, code.approximate};
    std::ranges::transform(code.callers, std::back_inserter(line.callers), sourceLineOf);
    return line;
}

std::shared_ptr<DebugFile> fileOf(const process::Mapping& mapping, qint64 pid) {
    const std::string& path = mapping.path;
    if (mapping.deleted) {
        FileDescriptor fd(::open(process::pathOfDeleted(pid, mapping).c_str(), O_RDONLY | O_CLOEXEC));
        return fd.valid() ? DebugFile::ofDescriptor(path, std::move(fd)) : nullptr;
    }
    if (auto file = DebugFile::atPath(path)) {
        return file;
    }
    return DebugFile::atPath(process::pathSeenBy(pid_t(pid), path)); // the process sees other file systems than we do
}

} // namespace

struct SourceLines::Impl {
    mutable std::shared_mutex lock;
    std::vector<Module> modules; ///< by begin

    /// It has no file if there is none.
    [[nodiscard]] Module moduleOfCall(CodeAddress returnAddress) const {
        const std::uint64_t call = returnAddress.value() - 1;
        const std::shared_lock reading(lock);
        const auto next = std::ranges::upper_bound(modules, call, {}, &Module::begin);
        return next == modules.begin() || next[-1].end <= call ? Module() : next[-1];
    }
};

SourceLines::SourceLines() : m_impl(std::make_unique<Impl>()) {}

SourceLines::~SourceLines() = default;

QString SourceLines::loadProcess(qint64 pid) {
    if (::access(process::folderOf(pid_t(pid)).c_str(), R_OK) != 0) {
        return QStringLiteral("Cannot read the modules of process %1: %2")
            .arg(pid)
            .arg(QString::fromLocal8Bit(std::strerror(errno)));
    }
    std::vector<Module> modules;
    std::string lastPath;
    std::shared_ptr<DebugFile> lastFile;
    for (const process::Mapping& mapping : process::mapsOf(pid)) {
        if (!mapping.isCode()) {
            continue;
        }
        if (mapping.path != lastPath) {
            lastPath = mapping.path;
            lastFile = fileOf(mapping, pid);
        }
        if (lastFile != nullptr) {
            modules.push_back({mapping.begin, mapping.end, mapping.offset, lastFile});
        }
    }
    if (modules.empty()) {
        return QStringLiteral("Process %1 has no modules: it has ended, or may not be looked at").arg(pid);
    }
    std::sort(modules.begin(), modules.end(),
              [](const Module& a, const Module& b) { return a.begin < b.begin; });
    const std::unique_lock writing(m_impl->lock);
    m_impl->modules.swap(modules);
    return {};
}

void SourceLines::addModule(std::uint64_t begin, std::uint64_t end, std::uint64_t offset, const std::string& path,
                            const std::string& build) {
    if (auto file = DebugFile::atPath(path); file && debuginfo::fitsBuild(debuginfo::ElfFile(path), build)) {
        const std::unique_lock writing(m_impl->lock);
        m_impl->modules.insert(std::ranges::upper_bound(m_impl->modules, begin, {}, &Module::begin), {begin, end, offset, file});
    }
}

SourceLine SourceLines::ofReturnAddress(CodeAddress address) const {
    const Module module = m_impl->moduleOfCall(address);
    if (module.file == nullptr) {
        return {};
    }
    const std::uint64_t offset = address.value() - 1 - module.begin + module.fileOffset;
    SourceLine found = sourceLineOf(module.file->at(offset));
    if (found.approximate) {
        found.otherLines = module.file->otherLinesAt(offset);
    }
    found.module = found.line == 0 ? sharedText(module.file->name()) : QString();
    return found;
}

debuginfo::Statements SourceLines::statementsAt(std::uint64_t address) const {
    const Module module = m_impl->moduleOfCall(CodeAddress(address + 1));
    return module.file != nullptr ? module.file->statementsAt(address - module.begin + module.fileOffset)
                                  : debuginfo::Statements();
}

QString SourceLines::moduleAt(CodeAddress address) const {
    const Module module = m_impl->moduleOfCall(address);
    return module.file != nullptr ? sharedText(module.file->path()) : QString();
}

bool SourceLines::loaded() const {
    const std::shared_lock reading(m_impl->lock);
    return !m_impl->modules.empty();
}

} // namespace stopline::replay
