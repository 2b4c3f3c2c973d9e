// Finds the pages that a file in memory has. Reading one of its holes through a mapping would allocate a
// page, and the process's page table lacks the pages that only other processes have used.
#pragma once

#include "gdbmi/base/process/process_maps.h"
#include "replay/agent/images/stopped_rank.h"

#include <optional>
#include <set>

namespace stopline::agent {

/// An entry of /proc/PID/smaps.
struct SavedMapping : debuginfo::Mapping {
    dev_t device = 0;
    ino_t inode = 0;
    bool readable = false;
    bool hasOwnPages = false;
    std::uint64_t mappedBytes = 0; ///< in the page table
    std::uint64_t swappedBytes = 0;
    std::string flags = {};

    [[nodiscard]] bool hasFlag(const std::string& flag) const {
        return flags.find(' ' + flag + ' ') != std::string::npos;
    }
};

/// Throws ImageError.
[[nodiscard]] std::vector<SavedMapping> readDetailedMaps(pid_t process);

class ExistingPages {
  public:
    /// The process does not run. `stopped` is null, or holds it. The image tells where its DataControl lies.
    ExistingPages(pid_t process, StoppedRank* stopped, const CheckpointImage& image);

    /// True for tmpfs and hugetlbfs, which includes anonymous shared memory, memfd and System V segments.
    [[nodiscard]] bool isInMemory(const SavedMapping& mapping) const;
    /// The ascending runs of such a mapping whose pages exist. Nothing if the kernel does not tell. Throws
    /// ImageError.
    [[nodiscard]] std::optional<std::vector<ImageRange>> of(const SavedMapping& mapping);

  private:
    [[nodiscard]] std::optional<std::vector<ImageRange>> askProcess(const SavedMapping& mapping);

    pid_t m_process;
    StoppedRank* m_stopped;
    std::uint64_t m_residencyAddress = 0; ///< of the process's ResidencyControl; 0 if it has none
    std::set<dev_t> m_memoryDevices;
};

} // namespace stopline::agent
