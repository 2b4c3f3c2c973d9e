// The files that a past process still reads itself, because the data log does not have their contents.
// These functions are async-signal-safe.
#pragma once

#include "tracelib/preload/files/operations.h"

namespace stopline::preload::files {

/// Ends all journaling and redirection in this process.
void enterPast();
[[nodiscard]] bool isPast();

/// Calls `call` with the path under which the live job finds the file.
long withLivePath(At at, Call<const char*> call);
/// Opens the journaled original of a file that the job has changed. Negative if there is none.
long openOriginal(At at);
/// Empty if the descriptor has no path.
Path pathOfDescriptor(int fd);

} // namespace stopline::preload::files
