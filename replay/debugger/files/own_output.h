#pragma once

#include <QString>

#include <set>
#include <string>

namespace stopline::replay {

/// Notes a file that the user has exported, so that it does not count as the job's. Any thread may call it.
void noteExportedFile(const QString& path);

/// The files that this process has exported or has open, and those of the commands that its output is piped
/// to, such as tee.
[[nodiscard]] std::set<std::string> debuggersFiles();

} // namespace stopline::replay
