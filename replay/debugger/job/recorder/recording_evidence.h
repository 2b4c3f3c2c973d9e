// Decides whether a recording may be the only evidence of its job, and must therefore not be replaced.
#pragma once

#include <QString>

namespace stopline::replay {

/// True if the recording is unfinished, or has a failure, a save of the flight recorder or a history. It is
/// also true for one that this release cannot read.
[[nodiscard]] bool holdsEvidence(const QString& path);

} // namespace stopline::replay
