// The data log and the journal's copies may lie on a disk that the program needs. When a write of the program
// finds that disk full, they are given up and the write goes on.
#pragma once

#include "tracelib/preload/base/function_ref.h"

#include <cstddef>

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

} // namespace stopline::preload::files
