#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/agent/images/lent_memory.h"
#include "replay/agent/images/own_libraries.h"
#include "replay/agent/images/stopped_rank.h"
#include "replay/protocol/checkpoint_image.h"

#include <memory>
#include <span>

namespace stopline::agent {

/// Reads the memory of a process for its image. The writer of that image owns it. The process must not run
/// meanwhile. All members throw ImageError.
class MemorySaver {
  public:
    struct Source {
        pid_t process = 0;
        StoppedRank* stopped = nullptr; ///< holds a live process during describe()
        /// 0, or the process from which this one was forked, and which has not run since. The mappings that
        /// it has excluded from forks then count too.
        pid_t parent = 0;
        LentMemory* lent = nullptr; ///< The memory that the parent has lent.
        /// Is called often during long work that blocks the agent, and may throw to end it.
        std::function<void()> checkTime = [] {};
    };

    explicit MemorySaver(const Source& source);

    /// Fills in the image's files, regions and runs, and what a final state lacks. Its entry must be set.
    void describe(const OwnLibraries& own, CheckpointImage& image);
    /// Copies a part of the runs that describe() has found.
    void copy(std::uint64_t address, std::span<char> bytes) const;

    /// Returns how many bytes it has read before the memory ends.
    [[nodiscard]] std::size_t read(std::uint64_t address, std::span<char> bytes) const;
    void checkTime() const { m_source.checkTime(); }
    [[nodiscard]] pid_t pid() const { return m_source.process; }
    [[nodiscard]] const LentMemory::Part* lentPartAt(std::uint64_t address) const {
        return m_source.lent != nullptr ? m_source.lent->partAt(address) : nullptr;
    }

  private:
    Source m_source;
    process::ProcessMemory m_memory;
    ImageRange m_vdso;
    std::string m_portableVdso; ///< The image has this in place of the vDSO.
    std::unique_ptr<MemorySaver> m_parent;
    std::vector<ImageRange> m_excluded; ///< ascending
};

} // namespace stopline::agent
