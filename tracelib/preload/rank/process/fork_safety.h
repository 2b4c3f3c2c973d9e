// Decides whether the live rank may fork. Without copy-on-fork, a write after a fork moves a registered page
// away from the network adapter. Libraries prevent that with MADV_DONTFORK, and then the child lacks the
// page.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"

#include <atomic>

namespace stopline::preload {

[[nodiscard]] bool kernelCopiesPinnedPages();

/// Collects the reasons against a fork. It is part of `rank`.
class ForkSafety {
  public:
    /// Do not call it in a signal handler.
    void afterMpiInit();
    /// Any thread may call this.
    void note(trace::ForkHazard hazard) { m_hazard.store(hazard); }
    /// Call it when the process has asked for MADV_DONTFORK. A replay does not need MPI's own mappings, such
    /// as the event queues of Slingshot, unless MPI lends such memory to the program.
    void noteExcluded(std::uintptr_t address);
    /// Call it when the program has got memory from MPI_Alloc_mem, or a window that a checkpoint does not
    /// copy.
    void noteLent(std::uintptr_t address);
    /// Call it before each fork. A hazard lasts for the rest of the run.
    [[nodiscard]] trace::ForkHazard hazard();

  private:
    std::atomic<trace::ForkHazard> m_hazard{trace::ForkHazard::None};
    std::atomic<bool> m_excludesMpiMapping{false};
    std::atomic<bool> m_usesMpiMapping{false};
    bool m_pinningIsUnsafe = false;
};

} // namespace stopline::preload
