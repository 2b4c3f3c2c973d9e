#include "replay/debugger/job/recorder/program_keeper.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/debuginfo/build_identity.h"
#include "gdbmi/debuginfo/source_files.h"
#include "replay/model/describe/words.h"
#include "replay/model/recording/check_records.h"
#include "replay/model/recording/recording_sites.h"
#include "replay/model/symbols/code_owner.h"
#include "replay/model/timeline/background.h"
#include "replay/protocol/sha256.h"

#include <fcntl.h>
#include <unistd.h>

#include <QFileInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

FileDescriptor openBuild(const std::string& path, const std::string& build) {
    FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    const debuginfo::ElfFile elf(file.valid() ? process::descriptorPath(file.get()) : std::string());
    return elf.valid() && debuginfo::fitsBuild(elf, build) ? std::move(file) : FileDescriptor();
}

/// Stopline's own libraries and the vDSO.
bool isCarriedByImages(const std::string& path) {
    return !path.starts_with('/') || QFileInfo(fromNative(path)).fileName().startsWith(u"libstopline-");
}

} // namespace

void ProgramKeeper::add(const std::vector<CodeModule>& modules, const std::vector<qint64>& holders) {
    constexpr std::size_t kMostModules = 128; // each takes a descriptor
    constexpr std::size_t kMostLibraries = 384;
    std::vector<std::string> opened;
    for (const CodeModule& module : modules) {
        if (m_mostBytes == 0 || !m_seen.insert(module.build + module.path).second) {
            continue;
        }
        const bool isInstalled = ownerOfModule(fromNative(module.path)) != CodeOwner::User;
        if (isInstalled ? m_libraries.size() >= kMostLibraries || isCarriedByImages(module.path)
                        : m_modules.size() >= kMostModules) {
            continue;
        }
        FileDescriptor file = openBuild(module.path, module.build);
        for (const qint64 holder : holders) {
            file = file.valid() ? std::move(file)
                                : openBuild(process::heldFileOf(holder, module.path), module.build);
        }
        if (file.valid() && !isInstalled) {
            opened.push_back(process::descriptorPath(file.get()));
        }
        if (file.valid() || !module.build.empty()) { // others are generated code, which an image holds
            std::vector<Module>& kept = isInstalled ? m_libraries : m_modules;
            kept.push_back({module.path, module.build, std::move(file), isInstalled});
        }
    }
    if (!opened.empty()) {
        m_readers.push_back(inBackground<std::jthread>([this, opened] {
            for (const std::string& path : opened) {
                const std::set<std::string> sources = debuginfo::unchangedSourcesOf(path);
                const std::lock_guard guard(m_sourcesLock);
                m_sources.read(sources);
            }
        }));
    }
}

std::string ProgramKeeper::pathOf(const std::string& path, const std::string& build) const {
    const auto kept = std::ranges::find_if(m_modules, [&](const Module& one) {
        return one.path == path && one.build == build && one.file.valid();
    });
    return kept != m_modules.end() && !build.empty() && matchBuild(path, build, 0) != BuildMatch::Same
               ? process::descriptorPath(kept->file.get())
               : path;
}

SiteTable ProgramKeeper::resolve(const std::set<SiteKey>& keys, std::int64_t notAfter) const {
    SiteTable table;
    for (auto key = keys.begin(); key != keys.end();) {
        const SiteKey first = *key;
        const std::string path = pathOf(first.path, first.build);
        std::set<SiteKey> ofModule;
        for (; key != keys.end() && key->path == first.path && key->build == first.build; ++key) {
            ofModule.insert({path, first.build, key->offset});
        }
        for (auto& [found, text] : resolveSites(ofModule, notAfter)) {
            table.emplace(SiteKey{first.path, first.build, found.offset}, std::move(text));
        }
    }
    return table;
}

QStringList ProgramKeeper::storeCode(const AddChunk& add) {
    QStringList remarks;
    for (; m_stored < m_modules.size(); ++m_stored) {
        if (const QString why = storeModule(m_modules[m_stored], add); !why.isEmpty()) {
            remarks << u"The recording has no copy of %1, because %2. The saved ranks need that build."_s.arg(
                fromNative(m_modules[m_stored].path), why);
        }
    }
    return remarks;
}

QStringList ProgramKeeper::storeLibraries(const AddChunk& add) {
    std::vector<Module> libraries = std::exchange(m_libraries, {});
    // The smallest go first, so that most of them fit.
    std::ranges::stable_sort(libraries, {},
                             [](const Module& one) { return ::lseek(one.file.get(), 0, SEEK_END); });
    QStringList missing;
    QString firstReason;
    for (const Module& library : libraries) {
        if (const QString why = storeModule(library, add); !why.isEmpty()) {
            missing << fromNative(library.path);
            firstReason = firstReason.isEmpty() ? why : firstReason;
        }
    }
    if (missing.isEmpty()) {
        return {};
    }
    const QString others =
        missing.size() > 1 ? u" It also lacks %1 more of the installed libraries."_s.arg(missing.size() - 1)
                           : QString();
    return {
        u"The recording has no copy of %1, because %2.%3 The saved ranks need the present versions."_s.arg(
            missing.first(), firstReason, others)};
}

QStringList ProgramKeeper::storeSources(const AddChunk& add) {
    const bool hasNews = !m_readers.empty();
    m_readers.clear();
    for (const std::string& chunk : hasNews ? m_sources.chunks() : std::vector<std::string>()) {
        if (const QString why = add(ChunkType::Source, chunk, 0); !why.isEmpty()) {
            return {u"The recording lacks source files, because %1."_s.arg(why)};
        }
    }
    return {};
}

QString ProgramKeeper::storeModule(const Module& module, const AddChunk& add) {
    if (!module.file.valid() ||
        !debuginfo::fitsBuild(debuginfo::ElfFile(process::descriptorPath(module.file.get())), module.build)) {
        return u"this host does not have the job's version of it"_s;
    }
    const auto size = std::uint64_t(::lseek(module.file.get(), 0, SEEK_END));
    if (size > m_mostBytes - m_storedBytes) {
        return u"its %1 exceed what is left of the limit of %2"_s.arg(bytesText(size),
                                                                      bytesText(m_mostBytes));
    }
    m_storedBytes += size;
    agent::Sha256 hash;
    std::string piece(std::size_t{1} << 20, '\0');
    for (std::uint64_t at = 0; at < size;) {
        const ssize_t got = ::pread(module.file.get(), piece.data(), piece.size(), off_t(at));
        if (got <= 0) {
            return u"it cannot be read any more"_s;
        }
        const std::string_view bytes(piece.data(), std::size_t(got));
        hash.add(bytes);
        if (QString why = add(ChunkType::CodeData, bytes, std::exchange(at, at + bytes.size()));
            !why.isEmpty()) {
            return why;
        }
    }
    FileFields fields{{"path", module.path}, {"build", module.build}, {"sha256", hash.finish()}};
    if (module.isInstalled) {
        fields["installed"] = "1";
    }
    return add(ChunkType::CodeEnd, encodeFileFields(fields), 0);
}

void addSiteKeys(std::set<SiteKey>& keys, const std::vector<CodeModule>& modules,
                 std::set<std::uint64_t> callSites, const QByteArray& values) {
    // The debug information of MPI and libc is large, and findings leave out their frames.
    forEachCheckRecord(values, [&](const trace::CheckRecord& record) {
        const bool isFrame = record.kind == trace::CheckRecord::Kind::Frame;
        const CodeModule* module = isFrame ? moduleOf(modules, CodeAddress{record.call.site}) : nullptr;
        if (module != nullptr && ownerOfModule(QString::fromStdString(module->path)) != CodeOwner::Runtime) {
            callSites.insert(record.call.site);
        }
    });
    for (const std::uint64_t address : callSites) {
        if (const CodeModule* module = moduleOf(modules, CodeAddress{address}); module != nullptr) {
            keys.insert(siteKey(*module, CodeAddress{address}));
        }
    }
}

} // namespace stopline::replay
