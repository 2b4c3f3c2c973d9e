#pragma once

#include <cstdint>

namespace stopline::preload {

/// Looks for the ways in which a thread's polling loop can end although its polls keep failing. Any sign is
/// enough, because a wrong verdict would end a correct job. PollWatch owns it.
class LoopExits {
  public:
    /// Call it before the program starts its first thread. The threads so far belong to MPI or to a library's
    /// pool.
    static void noteFirstThread();
    /// Call it when the program's memory can change without a call and without one of its threads. That is so
    /// if it has mapped shared memory, or has a timer whose function libc runs in a thread.
    static void noteUnseenWriter();

    /// Call it when the loop has begun to idle. It makes system calls and reads memory, as does exist().
    void begin(bool isPython);
    [[nodiscard]] bool hasBegun() const { return m_hasBegun; }
    /// Returns true if the loop has read a descriptor or changed a static variable since begin(), or another
    /// thread or a signal handler can change its condition.
    [[nodiscard]] bool exist() const;

  private:
    bool m_hasBegun = false;
    bool m_isPython = false;
    std::uint64_t m_reads = 0;
    std::uint64_t m_statics = 0; ///< This is the hash of the static variables.
};

} // namespace stopline::preload
