#pragma once

#include "replay/debugger/job/launch_spec.h"
#include "replay/debugger/job/stored/kept_program.h"

namespace stopline::replay {

/// Changes the launch of a lone rank so that it runs the recording's copies of whatever has been rebuilt.
/// `kept` may be null. Returns a sentence if the rank would still run another build.
[[nodiscard]] QString useRecordedBuild(LaunchSpec& launch, const RecordedRank& rank, const KeptProgram* kept);
/// Returns the sentence of useRecordedBuild() for the first rank of a recording. It can take seconds.
[[nodiscard]] QString whyNotRecordedBuild(const QString& path);

} // namespace stopline::replay
