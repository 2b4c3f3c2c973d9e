// Creates a job's file store as the environment asks: STOPLINE_FILE_STORE and STOPLINE_FILE_LIMIT.
#pragma once

#include "tracelib/files/store_lease.h"

#include <QString>

namespace stopline::replay {

struct CreatedStore {
    std::unique_ptr<files::StoreLease> lease; ///< It is null if files are not protected.
    QString problem; ///< It is meant for the user, and is also empty if the user has switched protection off.
};

/// Prefers the job's directory, which all hosts usually see and whose files can be published without copying.
/// Only a store that `publishes` logs the job's writes. `agent`, if given, finishes the store if this process
/// is killed.
[[nodiscard]] CreatedStore createFileStore(const QString& workingDirectory, bool publishes = false,
                                           const QString& agent = {});

/// A replay of the recording at `path` reads the files as its `journal` has them, and writes to a layer that
/// is thrown away.
[[nodiscard]] CreatedStore createReplayStore(const QString& workingDirectory, const QString& path,
                                             const QByteArray& journal);
/// The value of STOPLINE_FILES for that layer.
[[nodiscard]] QByteArray replayLayerSettings(const files::StoreLease* lease);

/// The present time in ns since 1970, as file times count it.
[[nodiscard]] qint64 fileTimeNow();

} // namespace stopline::replay
