// A fork does not freeze shared memory, so a checkpoint gets private copies of the windows that MPI keeps
// there.
#pragma once

#include <cstdint>

namespace stopline::preload {

/// For checkpoints of the live rank. The windows of a replay are private already.
class WindowCopies {
  public:
    /// The memory that the copies would take.
    [[nodiscard]] static std::uint64_t bytes();

    /// Before the fork. False without memory.
    bool make();
    /// In the child: moves the copies to the addresses of the windows.
    bool install();
    /// In the parent.
    void discard();

  private:
    std::uint64_t m_area = 0; ///< holds the mappings one after the other
    std::uint64_t m_areaBytes = 0;
};

} // namespace stopline::preload
