// Creates a job's file store as the environment asks: STOPLINE_FILE_STORE and STOPLINE_FILE_LIMIT.
#pragma once

#include "tracelib/files/store_lease.h"

#include <QString>

namespace stopline::replay {

struct CreatedStore {
    std::unique_ptr<files::StoreLease> lease; ///< null: files are not protected
    QString problem; ///< for the user; empty also when the user has switched protection off
};

/// Prefers the job's directory, which all hosts usually see and whose files can be published without copying.
/// Only a store that `publishes` logs the job's writes. `agent`, if given, finishes the store if this process
/// is killed.
[[nodiscard]] CreatedStore createFileStore(const QString& workingDirectory, bool publishes = false,
                                           const QString& agent = {});

/// The present time in ns since 1970, as file times count it.
[[nodiscard]] qint64 fileTimeNow();

} // namespace stopline::replay
