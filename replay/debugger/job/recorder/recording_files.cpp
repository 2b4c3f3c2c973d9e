#include "replay/debugger/job/recorder/recording_files.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/files/journal_archive.h"
#include "replay/debugger/job/history/stored_history.h"
#include "replay/debugger/job/recorder/recording_evidence.h"
#include "replay/model/describe/words.h"
#include "replay/model/output/output_file.h"
#include "replay/model/recording/recording_name.h"
#include "replay/model/recording/recording_reader.h"

#include <QDirIterator>

#include <cerrno>
#include <cstdio>
#include <ranges>
#include <sys/stat.h>
#include <vector>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr QLatin1StringView kUnfinishedSuffix(".part");

bool beginsAsRecording(const OutputSample& file) {
    return file.head.startsWith(
        QByteArrayView(reinterpret_cast<const char*>(&kFileMagic), sizeof kFileMagic));
}
const OutputKind kRecordingOutput{u"recording", beginsAsRecording};

Error recordingFilesError(const QString& reason) {
    return {ErrorCode::Unavailable, reason};
}

struct FileMove {
    QString from;
    QString to;
};

bool renameInPlace(const QString& from, const QString& to) {
    return std::rename(QFile::encodeName(from).constData(), QFile::encodeName(to).constData()) == 0;
}

/// The user may have linked the old folder to another file system, which a rename cannot leave. The new
/// folder is then a link to one inside it.
void makeFolderFor(const FileMove& part) {
    constexpr auto kPrivate = QFile::ReadOwner | QFile::WriteOwner | QFile::ExeOwner;
    const QFileInfo old(QFileInfo(part.from).path());
    const QFileInfo folder(QFileInfo(part.to).path());
    if (folder.exists()) {
        return;
    }
    if (old.isSymLink()) {
        const QString inside = QDir(old.canonicalFilePath()).filePath(folder.fileName());
        QDir().mkdir(inside, kPrivate);
        QFile::link(inside, folder.filePath());
    } else {
        QDir().mkdir(folder.filePath(), kPrivate);
    }
}

/// Either all files move, or none. Folders that this leaves empty are removed, except the recording's own.
Status moveTogether(const std::vector<FileMove>& parts, const FileMove& recording) {
    Status status = Unit{};
    std::vector<FileMove> done;
    const auto move = [&](const FileMove& one) {
        if (renameInPlace(one.from, one.to)) {
            done.push_back(one);
        } else {
            status = recordingFilesError(
                u"%1 cannot be renamed to %2 (%3)"_s.arg(one.from, one.to, qt_error_string(errno)));
        }
    };
    for (const FileMove& part : parts) {
        if (status) {
            makeFolderFor(part);
            move(part);
        }
    }
    if (status) {
        move(recording);
    }
    if (!status) {
        for (const FileMove& one : std::views::reverse(done)) {
            renameInPlace(one.to, one.from);
        }
    }
    for (const FileMove& part : parts) {
        QDir().rmdir(QFileInfo(status ? part.from : part.to).path());
    }
    return status;
}

/// NAME.history can hold the histories of several runs, and NAME.files the originals of the next recording.
/// Only those of this recording move.
Status moveRecording(const QString& from, const QString& to, const QStringList& sharedOriginals) {
    RecordingFile file;
    std::vector<FileMove> parts;
    if (readRecordingFile(toNative(from), file, BlocksIn::Skipped).empty()) {
        const QByteArray journal = QByteArray::fromStdString(file.fileJournal);
        const QStringList needed = largeOriginalsIn(journal);
        const QStringList present = largeOriginalsBeside(from);
        const auto isShared = [&](const QString& name) { return sharedOriginals.contains(name); };
        if (std::ranges::any_of(needed, isShared)) {
            shareLargeOriginals(journal, from, to);
        }
        for (const QString& name : present) {
            if (needed.contains(name) && !isShared(name)) {
                parts.push_back({.from = from + u".files/"_s + name, .to = to + u".files/"_s + name});
            }
        }
        if (StoredHistory::exists(from, file.started)) {
            parts.push_back({.from = StoredHistory::pathOf(from, file.started),
                             .to = StoredHistory::pathOf(to, file.started)});
        }
    }
    return moveTogether(parts, {.from = from, .to = to});
}

/// `suffix` is empty for the finished recording of this name.
Result<QString> moveToNumberedName(const QString& name, QLatin1StringView suffix,
                                   const QStringList& sharedOriginals) {
    const QString from = name + suffix;
    const RecordingName numbered(name, RecordingName::Choice::Unused);
    const QString to = numbered.path() + suffix;
    if (const Status moved = moveRecording(from, to, sharedOriginals); !moved) {
        return moved.error();
    }
    QStringList folders;
    quint64 bytes = diskBytesOf(to);
    for (const QString& folder : QStringList{numbered.path() + u".history"_s, to + u".files"_s}) {
        if (QFileInfo::exists(folder)) {
            folders << folder;
            bytes += diskBytesOf(folder);
        }
    }
    const QString space =
        folders.isEmpty()
            ? u"It keeps %1 until you delete it."_s.arg(bytesText(bytes))
            : u"With %1 it keeps %2 until you delete them."_s.arg(folders.join(u" and "_s), bytesText(bytes));
    return u"The earlier %1 may be the only evidence of its job, so it is now %2. %3"_s.arg(from, to, space);
}

/// Under the name NAME.part, it is one that could not be given its name.
bool isFinishedRecording(const QString& path) {
    RecordingFile file;
    return readRecordingFile(toNative(path), file, BlocksIn::Skipped).empty() && file.finished;
}

Status checkRecordingFile(const QString& path) {
    return isOutputStream(path) ? recordingFilesError(u"it is no regular file"_s)
                                : checkReplaceable(path, kRecordingOutput);
}

} // namespace

quint64 diskBytesOf(const QString& path) {
    const auto bytesOfFile = [](const QString& file) -> quint64 {
        constexpr quint64 kBlockBytes = 512;
        struct stat status {};
        return ::stat(QFile::encodeName(file).constData(), &status) == 0
                   ? quint64(status.st_blocks) * kBlockBytes
                   : 0;
    };
    quint64 bytes = bytesOfFile(path);
    for (QDirIterator files(path, QDir::Files, QDirIterator::Subdirectories); files.hasNext();) {
        bytes += bytesOfFile(files.next());
    }
    return bytes;
}

Status checkRecordingName(const QString& path) {
    if (Status usable = checkRecordingFile(path); !usable) {
        return usable;
    }
    const QString unfinished = path + kUnfinishedSuffix;
    if (const Status usable = checkRecordingFile(unfinished); !usable) {
        return recordingFilesError(u"it needs the name %1, but %2"_s.arg(unfinished, usable.error().text));
    }
    for (const QString& folder : QStringList{path + u".files"_s, path + u".history"_s}) {
        if (const QFileInfo found(folder); found.exists() && !found.isDir()) {
            return recordingFilesError(u"it needs the name %1, but that is no directory"_s.arg(folder));
        }
    }
    return Unit{};
}

QString whyNoRecording(const QString& path) {
    const Status usable = checkRecordingName(path);
    return usable ? QString()
                  : u"%1 cannot be written: %2. Name another file with -o."_s.arg(path, usable.error().text);
}

Result<QString> setAsideEarlierRecording(const QString& path, const QStringList& sharedOriginals) {
    // The job itself may have created a file of this name.
    if (const Status usable = checkRecordingFile(path); !usable) {
        return usable.error();
    }
    return holdsEvidence(path) ? moveToNumberedName(path, {}, sharedOriginals) : QString();
}

Result<QString> setAsideKilledRecording(const QString& path) {
    const QString unfinished = path + kUnfinishedSuffix;
    if (const Status usable = checkRecordingFile(unfinished); !usable) {
        return usable.error();
    }
    return holdsEvidence(unfinished) || isFinishedRecording(unfinished)
               ? moveToNumberedName(path, kUnfinishedSuffix, {})
               : QString();
}

Result<QString> renameRecording(const QString& from, const QString& to) {
    Result<QString> notice = setAsideEarlierRecording(to);
    if (!notice) {
        return notice;
    }
    const QStringList originals = largeOriginalsBeside(from);
    if (const Status moved = moveRecording(from, to, {}); !moved) {
        return moved.error();
    }
    removeLargeOriginals(to, originals);
    return notice;
}

void removeRecording(const QString& path) {
    QFile::remove(path);
    removeLargeOriginals(path);
}

} // namespace stopline::replay
