// The open parallel regions whose tasks the OpenMP runtime schedules. A replay can steer tasks only in a
// region that it has entered itself, so a checkpoint inside one of these is a last resort.
#pragma once

#include "tracelib/format/control/checkpoint_info.h"

#include <atomic>

namespace stopline::preload {

/// Counts those regions, and marks the checkpoints inside them. The process has one instance,
/// `runtimeRegions`, which any thread may use.
class RuntimeRegions {
  public:
    void enter();
    void leave() { --m_open; }
    /// Call it when a thread of such a region creates a task.
    void noteTask();

    [[nodiscard]] bool holdTasks() const { return m_open.load() != 0 && m_hasTasks.load(); }
    /// Returns true if a checkpoint would probably become a last resort.
    [[nodiscard]] bool spoilCheckpoint() const { return m_open.load() != 0 && m_hadTasks.load(); }
    /// Sets `inexact`. checkpointTaken() must follow.
    void classify(trace::CheckpointInfo& checkpoint);
    void checkpointTaken();

  private:
    void demoteCheckpoints();

    std::atomic<int> m_open{0};
    std::atomic<bool> m_hadTasks{false}; ///< Some region so far has had tasks.
    // The others concern the time since no region was open.
    std::atomic<std::uint64_t> m_firstCall{0};
    std::atomic<bool> m_hasTasks{false};
    std::atomic<bool> m_hasCheckpoints{false};
    std::atomic<bool> m_hasGap{false}; ///< A replay from before the region cannot get here.
};
extern RuntimeRegions runtimeRegions;

} // namespace stopline::preload
