// Large inputs would fill the data log. A replay reads them again, and ends if their contents have changed.
#pragma once

#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/features/inputs/operations.h"

#include <sys/uio.h>

namespace stopline::preload {

/// Opens the file read-only in a replay, or its journaled original if the job has changed it.
long openLargeFile(files::At at);
/// Call it after a read. It logs the place and a hash of `part`, or fills `part` from that place.
void exchangeLargeRead(InputCall& input, int fd, iovec part, off_t offset);
/// Makes sure in a replay that the descriptor has the version that the live rank had.
void requireVersion(int fd, const struct stat& live);

} // namespace stopline::preload
