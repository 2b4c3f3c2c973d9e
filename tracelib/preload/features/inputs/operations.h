// The program's operations on paths. Each takes the libc call as a callback and gives it the path to use.
// All but inspect() log their results, and a replay of the data log does not make the call.
#pragma once

#include "tracelib/preload/base/function_ref.h"
#include "tracelib/preload/features/files/past.h"
#include "tracelib/preload/features/inputs/input_call.h"

#include <cstdio>

namespace stopline::preload::files {

/// Reads a file's attributes or executes it.
long inspect(At at, Follow follow, Call<const char*> call);
/// Changes an existing file or its attributes.
int modify(At at, Follow follow, Change change, Call<const char*> call);
/// Creates a directory or a symbolic link.
int createEntry(At at, Call<const char*> call);

enum class Removes : std::uint8_t { File, Directory, Either };
int removeEntry(At at, Removes removes, Call<const char*> call);
int renameEntry(At from, At to, unsigned flags, Call<const char*, const char*> call);
int linkEntry(At from, At to, Follow follow, Call<const char*, const char*> call);

/// Whether reads and writes of a descriptor pass through interposed functions. Those of stdio do not.
enum class Access : std::uint8_t { Seen, SeenWithFixedFlags, Unseen };
/// `call(path, flags)` returns the descriptor.
int openFile(At at, int flags, Access access, Call<const char*, int> call);
/// `call(path, mode, stream)` opens the stream and returns its descriptor. `caller` is the return address of
/// fopen.
FILE* openStream(InputCall& input, const char* path, const char* mode, const void* caller,
                 Call<const char*, const char*, FILE*&> call);
inline int descriptorOf(const FILE* stream) {
    return stream != nullptr ? stream->_fileno : -1;
}
/// mkstemp and mkdtemp. The first run uses `viaLibc`; other executions choose a name and use
/// `createExclusively`.
int createTemporary(InputCall& input, char* pattern, int suffixLength, Call<> viaLibc,
                    Call<> createExclusively);

} // namespace stopline::preload::files
