// Programs and libraries that the job has written itself. The kernel and the dynamic loader open them
// without passing through libc's open.
#pragma once

#include "tracelib/preload/features/inputs/operations.h"

namespace stopline::preload::files {

/// Whether a name without a slash is looked up in a search path.
enum class Search : bool { No, Yes };

/// Calls `call` with the file that this execution sees at `path`. If that is the real file, `path` is passed
/// on unchanged, because a script can read it. Returns -1 and sets errno if there is no file.
long withProgram(const char* path, Search search, Call<const char*> call);

} // namespace stopline::preload::files
