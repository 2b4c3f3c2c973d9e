// The hashes that `--check-data` puts into a rank's value log, for a re-execution without a debugger.
#pragma once

#include <QString>

#include <string>

namespace stopline::replay {
struct RecordingFile;
}

namespace stopline::app {

/// A rank that finds another hash in its given log waits for the debugger, so it must get none.
[[nodiscard]] std::string withoutSentHashes(const std::string& values);

/// Returns a sentence that names the first difference of the sent data, or the ranks that could not be
/// compared. The result is empty if all ranks have sent the same.
[[nodiscard]] QString compareSentHashes(const replay::RecordingFile& original,
                                        const replay::RecordingFile& copy);

} // namespace stopline::app
