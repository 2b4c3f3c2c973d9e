// gdb reads a library from its path, where a rebuild may have put another one. A variable tells the library
// of gdbmi/gdb/preload where the loaded builds are.
#pragma once

#include <string>
#include <sys/types.h>

namespace stopline::agent {

/// Notes the path from which a library was loaded, because a rebuild can also move the old file aside. The
/// descriptor must stay open.
void noteHeldLibrary(const std::string& path, int descriptor);
/// Returns the entry NAME=VALUE for a gdb that is to attach to this process, or to a fork of it. The value
/// has two lines for each replaced library: its path, and a path to the loaded build.
[[nodiscard]] std::string replacedLibrariesEntry(pid_t process);

} // namespace stopline::agent
