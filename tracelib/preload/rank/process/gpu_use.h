// Finds out whether the rank uses a GPU. Such a rank must not fork: the copy would lack the context and the
// device's memory, and the driver may have pinned the pages of the original.
#pragma once

#include "tracelib/preload/base/kernel.h"

#include <atomic>

namespace stopline::preload {

/// It is part of `rank`, and any thread may use it. A positive answer lasts for the rest of the run.
class GpuUse {
  public:
    /// Returns true if MPI has got device memory, or if the rank has a context of CUDA, ROCm or Level Zero.
    /// Call it before each fork.
    [[nodiscard]] bool forbidsFork();
    /// Does the same, but it searches for a context only the first time.
    [[nodiscard]] bool isKnown() { return m_searched.exchange(true) ? m_used.load() : forbidsFork(); }
    /// Call it when the program has opened this descriptor outside MPI. Returns true if it is the device file
    /// of a GPU.
    bool examineDescriptor(int descriptor);

    /// Examines a buffer that is not all readable, and that MPI has not used yet. Returns true if it is
    /// device memory, and false if it seems to be invalid.
    bool examineBuffer(Word begin);
    /// Call it when MPI has transferred a buffer that is not readable.
    void noteDeviceMemory();

  private:
    std::atomic<bool> m_used{false};
    std::atomic<bool> m_searched{false};
};

} // namespace stopline::preload
