// The memory that a probe gets for generated code. The forks of the probe keep it.
#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/processor/registers.h"
#include "replay/protocol/mark.h"

namespace stopline::seek {

/// It lies within the reach of a jump from its site, and far from the program's next mappings.
class ProbeArea {
  public:
    static constexpr std::uint64_t kFilterBytes = 60 << 10;
    static constexpr std::uint64_t kSlotsBytes = 512 << 10;
    static constexpr std::uint64_t kCopyBytes = 512 << 10;
    static constexpr std::uint64_t kLogBytes = 768 << 10;

    explicit ProbeArea(Address site);

    /// Maps it unless the process has it. The stopped thread makes the system call. False if that fails.
    [[nodiscard]] bool provide(const process::ProcessMemory& memory, int thread,
                               const processor::Registers& registers) const;

    [[nodiscard]] Address filter(std::size_t index) const { return m_begin + 16 + index * kFilterBytes; }
    [[nodiscard]] Address slots() const { return m_begin + (128 << 10); }
    [[nodiscard]] Address copy() const { return slots() + kSlotsBytes; }
    [[nodiscard]] Address log() const { return copy() + kCopyBytes; }

  private:
    Address m_begin;
};

} // namespace stopline::seek
