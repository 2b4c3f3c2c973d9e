// The file journal as part of a recording. Small originals are embedded; large ones go to a directory beside
// it.
#pragma once

#include "tracelib/files/store.h"

#include <QByteArray>
#include <QStringList>

namespace stopline::replay {

/// Moves large originals from the store to "<recording>.files", whose earlier contents it replaces.
[[nodiscard]] QByteArray packJournal(const files::Store& store, const QString& recording);
/// As packJournal(), but large originals stay in the store, and end with it.
[[nodiscard]] QByteArray packSmallJournal(const files::Store& store, const QString& recording);
/// Packs the journal of a job that goes on, so its store and the earlier contents of "<recording>.files"
/// stay. The job may yet rewrite the files that it has read, so these are embedded too while there is room.
[[nodiscard]] QByteArray copyJournal(const files::Store& store, const QString& recording);
/// Fills an empty store. A damaged archive leaves the journal marked as incomplete. Nothing outside the store
/// changes.
void unpackJournal(const QByteArray& archive, const QString& recording, const files::Store& store);

struct JournalFiles {
    QStringList saved; ///< Their original contents are in the archive or beside it.
    QStringList read;
};
[[nodiscard]] JournalFiles listJournal(const QByteArray& archive);
/// The archive without original contents, and without hashes of files that not everybody may read.
[[nodiscard]] QByteArray withoutContents(const QByteArray& archive);

/// The names in "<recording>.files", without files that Stopline has not put there.
[[nodiscard]] QStringList largeOriginalsBeside(const QString& recording);
[[nodiscard]] quint64 bytesOfLargeOriginals(const QString& recording);
[[nodiscard]] QStringList largeOriginalsIn(const QByteArray& archive);
/// Call it when a recording is copied.
void shareLargeOriginals(const QByteArray& archive, const QString& fromRecording, const QString& toRecording);
/// Call it when a recording is removed or replaced.
void removeLargeOriginals(const QString& recording, const QStringList& except = {});

} // namespace stopline::replay
