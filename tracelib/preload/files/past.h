// Files of a past process, which is forked from a checkpoint while the live job keeps its files.
// These functions are async-signal-safe.
#pragma once

namespace stopline::preload::files {

/// Notes the offset and state of every open regular file. Call it just before forking a checkpoint.
void noteCheckpoint();

/// Call it in the fork of a checkpoint that is going to run. It detaches the descriptors of regular files,
/// except 0 to 2, and redirects all later changes to private files. `unavailable` is called, now or later,
/// when the process needs contents that the live job has overwritten since. If the result is false, the
/// process must not run.
bool enterPast(void (*unavailable)(const char* path));

/// The only directory that a past process writes to; null if files are not protected.
const char* storeRoot();

} // namespace stopline::preload::files
