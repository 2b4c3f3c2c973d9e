// Finds the files that a replay will not see as the recorded run saw them.
#pragma once

#include "tracelib/files/store.h"

#include <QHash>
#include <QStringList>

namespace stopline::replay {

struct FileFindings {
    QStringList unprotected;   ///< Each sentence names a file and the reason.
    QStringList changedInputs; ///< These are paths.
    QStringList outputs;       ///< The job has changed these paths.
    /// The job has changed these files on the own disks of other hosts. Each has the form HOST:PATH.
    QStringList remoteOutputs = {};
    bool listsAll = false;   ///< There is a journal, and it is complete.
    QStringList inputs = {}; ///< The job has read these paths.
    /// FileState::writer of each output.
    QHash<QString, std::uint32_t> firstWriters = {};
};

/// Compares the journal with the files as they are now. It reads the disk: keep it off the window's thread.
[[nodiscard]] FileFindings checkFiles(const files::Store& store);

/// Journals as problems the files in `directory` and its subdirectories that changed between the two times
/// (ns since 1970) although the job was not seen to change them. It examines a bounded number of files.
/// `ignored` holds wildcard patterns of names.
void findUnseenWrites(const files::Store& store, const QString& directory, qint64 fromNs, qint64 toNs,
                      const QStringList& ignored = {});

} // namespace stopline::replay
