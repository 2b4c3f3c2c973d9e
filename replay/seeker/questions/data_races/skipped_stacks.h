#pragma once

#include "replay/seeker/questions/data_races/thread_state.h"

namespace stopline::races {

/// Most accesses go to frames that only their own task uses, and a replay may leave those out. This finds out
/// whether anything else has reached such a frame. RaceDetector owns it.
class SkippedStacks {
  public:
    /// Call it after a thread has been added, and when the main thread enters its outermost parallel region.
    void setTop(const Thread& thread, Address top);
    void noteAccess(const Thread& thread, Address begin, Address end) {
        if (end > m_lowest) {
            compare(thread, begin, end);
        }
    }
    /// A POSIX thread can reach all frames of its creator at any time.
    void notePosixThread() { m_areShared = true; }
    [[nodiscard]] bool areShared() const { return m_areShared; }

  private:
    void compare(const Thread& thread, Address begin, Address end);

    struct Zone {
        Address begin;
        Address end;
    };
    std::vector<Zone> m_zones; ///< ascending
    Address m_lowest = UINT64_MAX;
    bool m_areShared = false;
};

} // namespace stopline::races
