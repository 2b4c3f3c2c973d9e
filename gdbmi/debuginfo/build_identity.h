// Tells one build of a program or library from another. Recordings store this text for each module.
#pragma once

#include "gdbmi/debuginfo/elf_file.h"

#include <string>
#include <string_view>

namespace stopline::debuginfo {

/// Returns the build id. Some linkers write none, and then a file with a line table is identified by a hash
/// of that table and of its loaded segments. The text is empty for any other file, so that the large
/// installed libraries of a job are not read.
[[nodiscard]] std::string buildOf(const ElfFile& file);

/// Returns true if nothing contradicts that the file is the recorded `build`. Recordings of 0.7.0 and earlier
/// have an empty text for every file without a build id.
[[nodiscard]] bool fitsBuild(const ElfFile& file, std::string_view build);

} // namespace stopline::debuginfo
