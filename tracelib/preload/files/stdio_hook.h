// glibc's streams reach the kernel through a table of functions, past the interposed read and write.
#pragma once

namespace stopline::preload::files {

/// Puts `replacement` in the place of a function such as "_IO_file_write", for narrow and wide file streams.
/// Returns false if this libc has no such table. Call it from a constructor.
bool replaceStdioFunction(const char* name, void* replacement);

} // namespace stopline::preload::files
