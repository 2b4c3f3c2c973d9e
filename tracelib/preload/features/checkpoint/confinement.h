// Keeps a past process from changing anything of the live job. Its libc calls are answered from the data log.
// A seccomp filter catches the rest: it discards changes of files, and ends the replay at other calls to the
// outside.
#pragma once

#include "tracelib/preload/base/function_ref.h"

#include <cstdint>

namespace stopline::preload {

/// Visits the begin and end of each writable shared mapping. False if that or a visit fails.
bool forEachSharedMapping(Call<std::uint64_t, std::uint64_t> visit);
/// Files last changed before the time of day `forkedNs` are still as the live rank saw them. False where
/// seccomp filters are unavailable.
bool confineProcess(std::int64_t forkedNs);
/// Makes the writable shared mappings inaccessible, except the two control blocks.
bool dropSharedMemory(const void* control, const void* past);

} // namespace stopline::preload
