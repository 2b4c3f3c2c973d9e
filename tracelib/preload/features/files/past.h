// The files that a past process still reads itself, because the data log does not have their contents.
// These functions are async-signal-safe.
#pragma once

#include "tracelib/preload/base/function_ref.h"
#include "tracelib/preload/features/files/view.h"

namespace stopline::preload::files {

/// A path relative to a directory descriptor. Substituted paths are absolute, so the descriptor may stay.
struct At {
    int directory;
    const char* path;
};

/// Ends all journaling and redirection in this process.
void enterPast();
[[nodiscard]] bool isPast();

/// Calls `call` with the path under which the live job finds the file.
long withLivePath(At at, Call<const char*> call);
/// Opens the journaled original of a file that the job has changed. The result is negative if there is none.
long openOriginal(At at);
/// The result is empty if the descriptor has no path.
Path pathOfDescriptor(int fd);

} // namespace stopline::preload::files
