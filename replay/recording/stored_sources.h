// The program's source files in a recording, for comparing it with a later version.
#pragma once

#include "replay/recording/recording_writer.h"

namespace stopline::replay {

/// Adds the files of the programs and libraries that have made MPI calls. False if one cannot be written.
[[nodiscard]] bool storeSources(RecordingWriter& writer, const SiteTable& sites);

} // namespace stopline::replay
