// glibc's streams reach the kernel through a table of functions, past the interposed read and write.
#pragma once

#include <cstdio>

namespace stopline::preload::files {

/// Puts `replacement` in the place of a function such as "_IO_file_write", for narrow and wide file streams.
/// With a `stream`, it does so for all streams of that kind instead.
void replaceStdioFunction(const char* name, void* replacement, const FILE* stream = nullptr);

} // namespace stopline::preload::files
