// A fork does not freeze shared memory, so a checkpoint gets private copies of the windows that MPI keeps
// there.
#pragma once

#include "tracelib/preload/rank/process/lent_pages.h"

#include <cstdint>

namespace stopline::preload {

/// For checkpoints of the live rank. The windows of a replay are private already.
class WindowCopies {
  public:
    /// The memory that the copies would take.
    [[nodiscard]] static std::uint64_t bytes();
    /// The address space that they would take.
    [[nodiscard]] static std::uint64_t reservedBytes();

    /// Before the fork. With `lent`, the copies stay empty. False without memory.
    bool make(LentPages* lent);
    /// In the child: moves the copies to the addresses of the windows.
    bool install();
    /// In the parent.
    void discard();

  private:
    std::uint64_t m_area = 0; ///< holds the mappings one after the other
    std::uint64_t m_areaBytes = 0;
};

} // namespace stopline::preload
