// Large inputs would fill the data log. A replay reads them again, and ends if their contents have changed.
#pragma once

#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/features/inputs/operations.h"

#include <sys/uio.h>

namespace stopline::preload {

/// In a replay: a read-only descriptor of the file, or of its journaled original if the job has changed it.
long openLargeFile(files::At at);
/// After a read: logs the place and a hash of `part`, or fills it from that place.
void exchangeLargeRead(InputCall& input, int fd, iovec part, off_t offset);
/// In a replay: makes sure that the descriptor has the version that the live rank had.
void requireVersion(int fd, const struct stat& live);

} // namespace stopline::preload
