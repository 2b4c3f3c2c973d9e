#pragma once

#include "replay/agent/containment/system_call.h"

#include <set>

namespace stopline::containment {

/// The threads of a contained job, and the rules for calls that act on other processes. The supervisor owns
/// it.
class JobProcesses {
  public:
    void add(pid_t thread);
    void noteEnd(pid_t thread) { m_living.erase(thread); }
    /// True also if the process has ended, since nothing can act on it then.
    [[nodiscard]] static bool includes(pid_t process);

    /// `target` is as for kill(): 0 and negative numbers name groups.
    [[nodiscard]] Objection checkTarget(pid_t target) const;
    /// For a segment of System V shared memory.
    [[nodiscard]] Objection checkSegment(int id) const;

    /// Returns when all have ended.
    void killAll();

  private:
    std::set<pid_t> m_living;
    std::set<pid_t> m_seen;
};

} // namespace stopline::containment
