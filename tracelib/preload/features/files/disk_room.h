// Logs, histories and the journal may lie on a disk that the program needs. When an operation of the program
// finds that disk full, they are given up and the operation goes on.
#pragma once

#include "tracelib/preload/base/function_ref.h"
#include "tracelib/preload/features/files/past.h"

#include <cstddef>

struct aiocb;

namespace stopline::preload::files {

/// Goes on with a call on `fd` that has returned `result`, which is below `length`. See completed().
long completeWithRoom(int fd, long result, std::size_t length, Call<std::size_t> call);

/// Runs `call(0)`, which writes `length` bytes to `fd` and returns their number or -1. If it stops at a full
/// disk after `done` bytes, `call(done)` writes the rest once there is room. For a call that returns 0 on
/// success, `length` is 0.
inline long completed(int fd, std::size_t length, Call<std::size_t> call) {
    const long result = call(0);
    return result >= 0 && static_cast<std::size_t>(result) >= length
               ? result
               : completeWithRoom(fd, result, length, call);
}

/// Runs `create`, which makes the entry `at` and returns a negative number if it fails. If the disk lacks
/// space or inodes, it is run again once there is room.
long createdWithRoom(At at, Call<> create);

void beginAsynchronousWrite(aiocb& request);
/// Writes the rest of a finished request that has stopped at a full disk, and corrects its result. Any other
/// request stays as it is.
void completeAsynchronousWrite(aiocb& request);

/// Call it when the program has mapped a file for writing. It returns when the disk has room for the file's
/// holes, or when Stopline has nothing more to give. Stopline then leaves that room free until the mapping
/// goes.
void makeRoomForMapping(const void* mapping, int fd);
void releaseRoomOfMapping(const void* mapping);

} // namespace stopline::preload::files
