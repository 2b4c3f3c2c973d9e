// The places of the copies that a VariedReplay keeps of its files.
#pragma once

#include "tracelib/files/path.h"

namespace stopline::preload::copies {

/// Returns the number of a file's copy, and notes the file's path beside the copy. A relative path begins at
/// the current directory.
[[nodiscard]] std::uint64_t numberOf(const char* path);
[[nodiscard]] stopline::files::Path pathOf(std::uint64_t number);
void addLink(stopline::files::Path copy, const char* suffix, const char* target);

} // namespace stopline::preload::copies
