// An archive is a CBOR map. "complete" is the journal's flag, and "entries" is an array of [table, host,
// path, value]. The value is an array of the FileState's numbers. In the table of saved contents it is those
// bytes, or the name of a file in the directory of large originals.
//
// The paths of the job's files and of the store's entries can have any bytes, so they never pass through Qt.
#include "replay/debugger/files/journal_archive.h"

#include "gdbmi/base/native/native_text.h"

#include <QCborArray>
#include <QCborMap>
#include <QDir>
#include <QFile>
#include <QUuid>

#include <algorithm>
#include <array>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <utility>

namespace stopline::replay {

namespace {

namespace fs = std::filesystem;

constexpr std::array kArchivedTables{files::kOriginals, files::kInputs, files::kProblems, files::kSaved};
constexpr qint64 kEmbeddedBytes = qint64{8} << 20;

enum class LargeOriginals : std::uint8_t { Move, Link, Discard };

QDir largeOriginalsOf(const QString& recording) {
    constexpr int kUuidDigits = 32;
    return {recording + QStringLiteral(".files"),
            QStringLiteral("[0-9a-f]").repeated(kUuidDigits) + QStringLiteral(".original")};
}

QByteArray toByteArray(std::string_view text) {
    return QByteArray::fromStdString(std::string(text));
}

files::Store seenFromHost(const files::Store& store, std::string_view host) {
    files::Settings settings = store.settings();
    settings.host.assign(host);
    return files::Store(settings);
}

QCborArray packState(const files::FileState& state) {
    return {qint64{state.mode},       static_cast<qint64>(state.size),
            qint64{state.modifiedNs}, static_cast<qint64>(state.inode),
            qint64{state.flags},      qint64{state.sample}};
}

files::FileState unpackState(const QCborArray& numbers) {
    files::FileState state;
    state.mode = static_cast<std::uint32_t>(numbers.at(0).toInteger());
    state.size = static_cast<std::uint64_t>(numbers.at(1).toInteger());
    state.modifiedNs = numbers.at(2).toInteger();
    state.inode = static_cast<std::uint64_t>(numbers.at(3).toInteger());
    state.flags = static_cast<std::uint32_t>(numbers.at(4).toInteger());
    state.sample = static_cast<std::uint32_t>(numbers.at(5).toInteger());
    return state;
}

void makePrivateDirectory(const QDir& large) {
    QDir().mkdir(large.path());
    QFile::setPermissions(large.path(), QFile::ReadOwner | QFile::WriteOwner | QFile::ExeOwner);
}

fs::path nativePathIn(const QDir& large, const QString& name) {
    return toNative(large.absoluteFilePath(name));
}

/// Nothing if the file cannot be read, or has more than `room` bytes.
std::optional<QByteArray> readSmallFile(const char* path, qint64 room) {
    std::error_code error;
    const std::uintmax_t size = fs::file_size(path, error);
    if (error || std::cmp_greater(size, room)) {
        return std::nullopt;
    }
    QByteArray bytes(qsizetype(size), Qt::Uninitialized);
    if (!std::ifstream(path, std::ios::binary).read(bytes.data(), bytes.size())) {
        return std::nullopt;
    }
    return bytes;
}

/// A failure leaves no partial copy.
bool copyWhole(const fs::path& from, const fs::path& to) {
    std::error_code error;
    if (fs::copy_file(from, to, error)) {
        return true;
    }
    if (error != std::errc::file_exists) {
        fs::remove(to, error);
    }
    return false;
}

void linkOrCopy(const fs::path& from, const fs::path& to) {
    if (!files::sys::makeLink(from.c_str(), to.c_str())) {
        copyWhole(from, to);
    }
}

void moveOriginal(const fs::path& from, const fs::path& to) {
    std::error_code error;
    fs::rename(from, to, error);
    if (error && copyWhole(from, to)) { // the store can be on another file system
        fs::remove(from, error);
    }
}

QCborValue packContents(const char* saved, const QDir& large, LargeOriginals how, qint64& room) {
    const bool storeStays = how == LargeOriginals::Link;
    if (const std::optional<QByteArray> bytes = readSmallFile(saved, room)) {
        room -= bytes->size();
        return *bytes;
    }
    // A link leads to the original of the replayed recording, which may be deleted before this one.
    std::error_code ignored;
    const fs::path linked = fs::read_symlink(saved, ignored);
    if (storeStays && fs::equivalent(linked.parent_path(), toNative(large.path()), ignored)) {
        return fromNative(linked.filename().native());
    }
    // The unique name keeps a recording from using another one's originals. If the move fails, a replay says
    // so.
    const QString name = QUuid::createUuid().toString(QUuid::Id128) + QStringLiteral(".original");
    if (how == LargeOriginals::Discard) {
        return name;
    }
    makePrivateDirectory(large);
    if (linked.empty() && !storeStays) {
        moveOriginal(saved, nativePathIn(large, name));
    } else {
        linkOrCopy(linked.empty() ? fs::path(saved) : linked, nativePathIn(large, name));
    }
    return name;
}

/// Adds the inputs that are still as the job read them, as if it had changed them already.
void packInputs(const files::Store& store, QCborArray& entries, qint64& room) {
    std::set<QByteArray> changed;
    for (const auto& value : std::as_const(entries)) {
        if (const QCborArray entry = value.toArray(); entry.at(0) == toByteArray(files::kOriginals)) {
            changed.insert(entry.at(2).toByteArray());
        }
    }
    std::multimap<std::uint64_t, std::pair<QByteArray, files::FileState>> bySize;
    store.forEach(files::kInputs, [&](std::string_view host, const files::Path& path) {
        const auto read = store.get(files::kInputs, path);
        if (host.empty() && read && S_ISREG(read->mode) && !changed.contains(toByteArray(path))) {
            bySize.emplace(read->size, std::pair(toByteArray(path), *read));
        }
    });
    for (const auto& [size, input] : bySize) {
        const auto& [path, read] = input;
        const auto isUnchanged = [&, name = path.constData(), state = read] {
            return files::FileState::of(name).sameVersion(state);
        };
        if (!isUnchanged()) {
            continue;
        }
        if (const std::optional<QByteArray> bytes = readSmallFile(path.constData(), room);
            bytes && std::cmp_equal(bytes->size(), size) && isUnchanged()) {
            room -= bytes->size();
            entries.append(QCborArray{toByteArray(files::kOriginals), QByteArray(), path, packState(read)});
            entries.append(QCborArray{toByteArray(files::kSaved), QByteArray(), path, *bytes});
        }
    }
}

bool unpackContents(const QCborValue& value, const QDir& large, const char* saved) {
    if (value.isString()) {
        return !value.toString().contains(u'/') &&
               files::sys::makeSymlink(nativePathIn(large, value.toString()).c_str(), saved);
    }
    // An entry that exists can be a link to a large original, which must not be overwritten.
    constexpr mode_t kAnyone = 0666;
    const int descriptor = ::open(saved, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, kAnyone);
    QFile file;
    const QByteArray bytes = value.toByteArray();
    return descriptor >= 0 && file.open(descriptor, QIODevice::WriteOnly, QFile::AutoCloseHandle) &&
           file.write(bytes) == bytes.size() && file.flush();
}

bool unpackEntry(const QCborArray& entry, const QDir& large, const files::Store& local) {
    const std::string table = entry.at(0).toByteArray().toStdString();
    const std::string path = entry.at(2).toByteArray().toStdString();
    if (std::ranges::find(kArchivedTables, table) == kArchivedTables.end() || !path.starts_with('/')) {
        return false;
    }
    const files::Store store = seenFromHost(local, entry.at(1).toByteArray().toStdString());
    if (table != files::kSaved) {
        return store.add(table, path, unpackState(entry.at(3).toArray())).has_value();
    }
    return store.prepare(table, path) && unpackContents(entry.at(3), large, store.entry(table, path).c_str());
}

QByteArray packTables(const files::Store& store, const QString& recording, LargeOriginals how) {
    QCborArray entries;
    qint64 room = kEmbeddedBytes;
    for (const std::string_view table : kArchivedTables) {
        store.forEach(table, [&](std::string_view host, const files::Path& path) {
            const files::Store there = seenFromHost(store, host);
            const QCborValue value =
                table == files::kSaved
                    ? packContents(there.entry(table, path).c_str(), largeOriginalsOf(recording), how, room)
                    : packState(there.get(table, path).value_or(files::FileState{}));
            entries.append(QCborArray{toByteArray(table), toByteArray(host), toByteArray(path), value});
        });
    }
    if (how == LargeOriginals::Link) {
        packInputs(store, entries, room);
    }
    const QCborMap archive{{QStringLiteral("complete"), store.flag(files::kJournalComplete)},
                           {QStringLiteral("entries"), entries}};
    return archive.toCborValue().toCbor();
}

} // namespace

QByteArray packJournal(const files::Store& store, const QString& recording) {
    removeLargeOriginals(recording);
    return packTables(store, recording, LargeOriginals::Move);
}

QByteArray packSmallJournal(const files::Store& store, const QString& recording) {
    removeLargeOriginals(recording);
    return packTables(store, recording, LargeOriginals::Discard);
}

QByteArray copyJournal(const files::Store& store, const QString& recording) {
    return packTables(store, recording, LargeOriginals::Link);
}

void unpackJournal(const QByteArray& archive, const QString& recording, const files::Store& store) {
    QCborParserError parsed;
    const QCborMap map = QCborValue::fromCbor(archive, &parsed).toMap();
    const QCborArray entries = map.value(QStringLiteral("entries")).toArray();
    bool complete = parsed.error == QCborError::NoError && map.value(QStringLiteral("complete")).toBool();
    for (const auto& entry : entries) {
        complete = unpackEntry(entry.toArray(), largeOriginalsOf(recording), store) && complete;
    }
    if (!complete) {
        store.clearFlag(files::kJournalComplete);
    }
}

JournalFiles listJournal(const QByteArray& archive) {
    JournalFiles listed;
    const QCborArray entries =
        QCborValue::fromCbor(archive).toMap().value(QStringLiteral("entries")).toArray();
    for (const auto& value : entries) {
        const QCborArray entry = value.toArray();
        const std::string table = entry.at(0).toByteArray().toStdString();
        if (table == files::kSaved) {
            listed.saved << fromNative(entry.at(2).toByteArray().toStdString());
        } else if (table == files::kInputs && unpackState(entry.at(3).toArray()).size != 0) {
            listed.read << fromNative(entry.at(2).toByteArray().toStdString());
        }
    }
    listed.saved.sort();
    listed.read.sort();
    return listed;
}

QByteArray withoutContents(const QByteArray& archive) {
    const QCborMap map = QCborValue::fromCbor(archive).toMap();
    const QCborArray entries = map.value(QStringLiteral("entries")).toArray();
    QCborArray kept;
    for (const auto& value : entries) {
        const QCborArray entry = value.toArray();
        if (entry.at(0).toByteArray().toStdString() != files::kSaved) {
            files::FileState state = unpackState(entry.at(3).toArray());
            state.sample = (state.mode & S_IROTH) != 0 ? state.sample : 0;
            kept.append(QCborArray{entry.at(0), entry.at(1), entry.at(2), packState(state)});
        }
    }
    const QCborMap stripped{{QStringLiteral("complete"), map.value(QStringLiteral("complete")).toBool()},
                            {QStringLiteral("entries"), kept}};
    return archive.isEmpty() ? archive : stripped.toCborValue().toCbor();
}

QStringList largeOriginalsBeside(const QString& recording) {
    return largeOriginalsOf(recording).entryList(QDir::Files);
}

quint64 bytesOfLargeOriginals(const QString& recording) {
    quint64 bytes = 0;
    for (const QFileInfo& file : largeOriginalsOf(recording).entryInfoList(QDir::Files)) {
        bytes += quint64(file.size());
    }
    return bytes;
}

QStringList largeOriginalsIn(const QByteArray& archive) {
    QStringList names;
    const QCborArray entries =
        QCborValue::fromCbor(archive).toMap().value(QStringLiteral("entries")).toArray();
    for (const auto& value : entries) {
        if (const QCborValue contents = value.toArray().at(3); contents.isString()) {
            names << contents.toString();
        }
    }
    return names;
}

void shareLargeOriginals(const QByteArray& archive, const QString& fromRecording,
                         const QString& toRecording) {
    const QDir from = largeOriginalsOf(fromRecording);
    const QDir to = largeOriginalsOf(toRecording);
    const QStringList wanted = largeOriginalsIn(archive);
    for (const QString& name : from.entryList(QDir::Files | QDir::NoSymLinks)) {
        if (wanted.contains(name) && !to.exists(name)) {
            makePrivateDirectory(to);
            linkOrCopy(nativePathIn(from, name), nativePathIn(to, name));
        }
    }
}

void removeLargeOriginals(const QString& recording, const QStringList& except) {
    QDir large = largeOriginalsOf(recording);
    for (const QString& name : largeOriginalsBeside(recording)) {
        if (!except.contains(name)) {
            large.remove(name);
        }
    }
    QDir().rmdir(large.path());
}

} // namespace stopline::replay
