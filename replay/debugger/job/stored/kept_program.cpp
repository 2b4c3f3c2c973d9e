#include "replay/debugger/job/stored/kept_program.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/debuginfo/build_identity.h"
#include "gdbmi/source/kept_sources.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/model/recording/file_bytes.h"
#include "replay/protocol/history/history_index.h"
#include "replay/protocol/host/image_needs.h"
#include "replay/protocol/sha256.h"
#include "tracelib/format/installed_copies.h"

#include <QDir>
#include <QFileInfo>
#include <QSaveFile>

#include <filesystem>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

bool codeHasChanged(const StoredCode& code) {
    const FileFields fields = decodeFileFields(code.description);
    const std::string build = fileField(fields, "build");
    const std::string path = fileField(fields, "path");
    if (build.empty()) {
        return agent::fileIdentity(path) != "SHA-256 " + fileField(fields, "sha256");
    }
    return !debuginfo::fitsBuild(debuginfo::ElfFile(path), build);
}

bool sourceHasChanged(const std::string& path, const std::string& text) {
    QFile file(fromNative(path));
    return !QFileInfo(file).isFile() || file.size() != std::ssize(text) || !file.open(QIODevice::ReadOnly) ||
           file.readAll().toStdString() != text;
}

QString firstNames(const QStringList& paths) {
    constexpr qsizetype kMostNamed = 3;
    QStringList names;
    for (const QString& path : paths.mid(0, kMostNamed)) {
        names << printable(QFileInfo(path).fileName());
    }
    return names.join(u", ") +
           (paths.size() > kMostNamed ? u" and %1 more"_s.arg(paths.size() - kMostNamed) : QString());
}

} // namespace

std::shared_ptr<const KeptProgram> KeptProgram::unpack(const QString& path, const RecordingFile& file,
                                                       QStringList& notes, const std::atomic<bool>* cancelled,
                                                       const QString& parent) {
    if (file.code.empty() && file.sources.empty()) {
        return nullptr;
    }
    const auto kept = std::make_shared<KeptProgram>(parent);
    QStringList used;
    // Sources come first: one that is newer than its program counts as edited.
    for (const auto& [source, text] : file.sources) {
        if (source.starts_with('/') && sourceHasChanged(source, text) && kept->unpackSource(source, text)) {
            used << fromNative(source);
        }
    }
    const bool hasHistory =
        QFileInfo::exists(fromNative(history::historyPathOf(toNative(path), file.started)));
    const bool restores = hasHistory || std::ranges::any_of(file.ranks, [](const auto& rank) {
                              return !rank.images.empty() || rank.data.version != 0;
                          });
    for (const StoredCode& code : file.code) {
        if (!restores || !codeHasChanged(code)) {
            continue;
        }
        const QString original = fromNative(fileField(decodeFileFields(code.description), "path"));
        if (const QString why = kept->unpackCode(path, code, cancelled); !why.isEmpty()) {
            notes << u"%1 has changed, and its copy in the recording %2."_s.arg(printable(original), why);
        } else {
            used.prepend(original);
        }
    }
    if (used.isEmpty()) {
        return nullptr;
    }
    notes << u"Files have changed since the run, so the recording's copies are used: %1."_s.arg(
        firstNames(used));
    return kept;
}

void KeptProgram::showSources() const {
    if (QFileInfo::exists(fromNative(sourceFolder()))) {
        source::setKeptSources(sourceFolder());
    }
}

KeptProgram::~KeptProgram() {
    if (source::keptSources() == sourceFolder()) {
        source::setKeptSources({});
    }
}

std::string KeptProgram::sourceFolder() const {
    return toNative(m_folder.path()) + "/sources";
}

QString KeptProgram::codeFolder() const {
    return m_folder.path() + u"/code"_s;
}

QString KeptProgram::copyOf(const std::string& path) const {
    return codeFolder() + u'/' + QFileInfo(fromNative(path)).fileName();
}

std::string KeptProgram::placeOf(const std::string& program) const {
    if (!m_hasCode) {
        return {};
    }
    if (!QFileInfo::exists(copyOf(program))) {
        QFile::link(fromNative(program), copyOf(program));
    }
    return toNative(copyOf(program));
}

bool KeptProgram::unpackSource(const std::string& path, const std::string& text) const {
    QFile copy(fromNative(sourceFolder() + std::filesystem::path(path).lexically_normal().native()));
    return m_folder.isValid() && QDir().mkpath(QFileInfo(copy).path()) &&
           copy.open(QIODevice::WriteOnly | QIODevice::NewOnly) &&
           copy.write(text.data(), std::ssize(text)) == std::ssize(text) && copy.flush();
}

QString KeptProgram::unpackCode(const QString& path, const StoredCode& code,
                                const std::atomic<bool>* cancelled) {
    const FileFields fields = decodeFileFields(code.description);
    const QFileInfo besideProgram(copyOf(fileField(fields, "path")));
    // An installed program, such as Python, stays where placeOf() looks for it.
    const bool isInstalled =
        fileNumber(fields, "installed", 0) != 0 && besideProgram.fileName().contains(u".so");
    const QString folder =
        besideProgram.path() + (isInstalled ? fromNative(std::string(kInstalledCopiesFolder)) : u"/"_s);
    QSaveFile copy(folder + besideProgram.fileName());
    const auto unwritable = [&copy] {
        return u"cannot be unpacked in %1 (%2). Set TMPDIR to another directory"_s.arg(QDir::tempPath(),
                                                                                       copy.errorString());
    };
    if (!m_folder.isValid() || !QDir().mkpath(folder)) {
        return unwritable();
    }
    if (QFileInfo::exists(copy.fileName())) {
        return u"has the name of another one"_s;
    }
    DiskBytes recording;
    if (!recording.open(QFile::encodeName(path).toStdString()).empty() || !copy.open(QIODevice::WriteOnly)) {
        return unwritable();
    }
    agent::Sha256 hash;
    for (const BlockPiece& piece : code.pieces) {
        std::string raw;
        const std::string_view stored = recording.at(piece.at, piece.storedBytes);
        if ((cancelled != nullptr && *cancelled) || !unpackChunk(piece.codec, piece.rawBytes, stored, raw)) {
            break;
        }
        const std::string_view bytes = piece.codec == std::uint32_t(ChunkCodec::Stored) ? stored : raw;
        hash.add(bytes);
        copy.write(bytes.data(), qint64(bytes.size()));
    }
    if (hash.finish() != fileField(fields, "sha256")) {
        return u"is damaged"_s;
    }
    if (!copy.commit() || !QFile::setPermissions(copy.fileName(), QFile::ReadOwner | QFile::ExeOwner)) {
        return unwritable();
    }
    m_hasCode = true;
    return {};
}

} // namespace stopline::replay
