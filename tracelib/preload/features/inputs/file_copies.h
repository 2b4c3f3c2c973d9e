// The files of a VariedReplay. Other replays discard what they write, and these functions do nothing there.
#pragma once

#include "tracelib/preload/features/files/past.h"

#include <span>

namespace stopline::preload::copies {

/// Puts the file's copy behind a replayed descriptor, if that can write.
void opened(int fd, files::At at, int flags);
void renamed(files::At from, files::At to);
void truncated(int fd, long length);
void sought(int fd, long position);
/// Call it after a read at the descriptor's position. It varies the numbers in the kernel's accounts of the
/// process.
void read(int fd, std::span<char> bytes);

} // namespace stopline::preload::copies
