#pragma once

#include "gdbmi/base/process/threads.h"

#include <chrono>
#include <vector>

namespace stopline::seek {

/// Notices a probe in which no thread can ever go on. A replay that runs past the live stop gets there if it
/// joins a thread whose log has ended.
class BlockageWatch {
  public:
    explicit BlockageWatch(pid_t probe) : m_probe(probe) {}

    /// Call it at each tick. Returns true once all threads have stayed in the same endless waits for a while.
    [[nodiscard]] bool isBlocked();

  private:
    pid_t m_probe;
    std::chrono::steady_clock::time_point m_lastLook = std::chrono::steady_clock::now();
    std::vector<process::ThreadWait> m_waits;
    int m_equalLooks = 0;
};

} // namespace stopline::seek
