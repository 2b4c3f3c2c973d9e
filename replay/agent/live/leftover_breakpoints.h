// Cleans up the code of a process whose gdb has died.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <sys/types.h>

namespace stopline::agent {

struct RemovedBreakpoints {
    std::map<std::uint64_t, std::uint8_t> originals; ///< the restored byte at each address
    std::string uncheckedFile; ///< its code has been written to, but the file cannot be read any more
};

/// Takes a dead gdb's breakpoint instructions out of a stopped process, by comparing its code with the files.
[[nodiscard]] RemovedBreakpoints removeLeftoverBreakpoints(pid_t pid);

} // namespace stopline::agent
