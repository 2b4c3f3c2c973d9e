// A fork does not freeze shared memory, so a checkpoint gets private copies of the windows that MPI keeps
// there.
#pragma once

#include "tracelib/preload/rank/process/lent_pages.h"

#include <cstdint>

namespace stopline::preload {

/// Holds those copies during one fork, and is owned by the Checkpointer. After make(), the child calls
/// install() and the parent discard(). Only the live rank needs it, because the windows of a replay are
/// private already.
class WindowCopies {
  public:
    /// Returns the memory that the copies would take.
    [[nodiscard]] static std::uint64_t bytes();
    /// Returns the address space that they would take.
    [[nodiscard]] static std::uint64_t reservedBytes();

    /// Call it before the fork. With `lent`, the copies stay empty. Returns false without memory.
    bool make(LentPages* lent);
    /// Call it in the child. It moves the copies to the addresses of the windows.
    bool install();
    /// Call it in the parent.
    void discard();

  private:
    std::uint64_t m_area = 0; ///< It holds the mappings one after the other.
    std::uint64_t m_areaBytes = 0;
};

} // namespace stopline::preload
