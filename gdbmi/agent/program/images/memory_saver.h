// Reads the memory of a process that does not run, for its image.
#pragma once

#include "gdbmi/agent/program/images/own_libraries.h"
#include "gdbmi/agent/protocol/checkpoint_image.h"

#include <memory>
#include <span>

namespace stopline::agent {

/// All members throw ImageError.
class ProcessMemory {
  public:
    /// `parent` is 0, or the process from which this one was forked, and which has not run since. The
    /// mappings that it has excluded from forks then count too.
    explicit ProcessMemory(pid_t process, pid_t parent = 0);

    /// Fills in the image's files, regions and runs, and what a final state lacks. Its entry must be set.
    void describe(const OwnLibraries& own, CheckpointImage& image);
    /// A part of those runs.
    void copy(std::uint64_t address, std::span<char> bytes) const;

    /// Returns how many bytes it has read before the memory ends.
    [[nodiscard]] std::size_t read(std::uint64_t address, std::span<char> bytes) const;
    [[nodiscard]] pid_t pid() const { return m_process; }

  private:
    pid_t m_process;
    debuginfo::FileDescriptor m_file;
    ImageRange m_vdso;
    std::string m_portableVdso; ///< takes its place
    std::unique_ptr<ProcessMemory> m_parent;
    std::vector<ImageRange> m_excluded; ///< ascending
};

} // namespace stopline::agent
