#pragma once

#include "gdbmi/base/process/mapping_details.h"
#include "gdbmi/base/process/process_maps.h"
#include "replay/agent/images/stopped_rank.h"

#include <optional>
#include <set>

namespace stopline::agent {

/// Throws ImageError.
[[nodiscard]] std::vector<process::DetailedMapping> readDetailedMaps(pid_t process);

/// Finds the pages that a file in memory has. Reading one of its holes through a mapping would allocate a
/// page, and the process's page table lacks the pages that only other processes have used. MemorySaver uses
/// one while it describes a process.
class ExistingPages {
  public:
    /// The process does not run. `stopped` is null, or holds it. The image tells where its DataControl lies.
    ExistingPages(pid_t process, StoppedRank* stopped, const CheckpointImage& image);

    /// True for tmpfs and hugetlbfs, which includes anonymous shared memory, memfd and System V segments.
    [[nodiscard]] bool isInMemory(const process::DetailedMapping& mapping) const;
    /// The ascending runs of such a mapping whose pages exist. Nothing if the kernel does not tell. Throws
    /// ImageError.
    [[nodiscard]] std::optional<std::vector<ImageRange>> of(const process::DetailedMapping& mapping);

  private:
    [[nodiscard]] std::optional<std::vector<ImageRange>> askProcess(const process::DetailedMapping& mapping);

    pid_t m_process;
    StoppedRank* m_stopped;
    /// The address of the process's ResidencyControl, or zero if it has none.
    std::uint64_t m_residencyAddress = 0;
    std::set<dev_t> m_memoryDevices;
};

} // namespace stopline::agent
