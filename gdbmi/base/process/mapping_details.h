// The details of a process's mappings. The kernel walks the page tables for them, so mapsOf() is much
// cheaper.
#pragma once

#include "gdbmi/base/process/process_maps.h"

#include <set>
#include <sys/types.h>

namespace stopline::process {

/// An entry of /proc/PID/smaps.
struct DetailedMapping : Mapping {
    dev_t device = 0;
    ino_t inode = 0;
    bool readable = false;
    bool hasOwnPages = false;      ///< Some pages are anonymous, swapped or huge.
    std::uint64_t mappedBytes = 0; ///< These bytes are in the page table.
    std::uint64_t swappedBytes = 0;
    std::string flags = {};

    /// `flag` is one of the kernel's VmFlags, such as "ht" for huge pages.
    [[nodiscard]] bool hasFlag(const std::string& flag) const {
        return flags.find(' ' + flag + ' ') != std::string::npos;
    }
};

struct DetailedMaps {
    std::vector<DetailedMapping> mappings;
    /// The line that could not be parsed, or empty. The mappings end before it.
    std::string unknownLine;
};
[[nodiscard]] DetailedMaps detailedMapsOf(pid_t pid);

/// The devices of the tmpfs file systems that the process sees. They include the kernel's own, which holds
/// memfd files and anonymous shared memory.
[[nodiscard]] std::set<dev_t> memoryDevicesOf(pid_t pid);

} // namespace stopline::process
