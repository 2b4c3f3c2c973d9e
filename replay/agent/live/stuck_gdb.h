#pragma once

#include <string>
#include <sys/types.h>

namespace stopline::agent {

/// Kills a gdb that owes an answer, so that a new one can take its process over. It does so only if that
/// process has stood still between two checks. Otherwise gdb may be waiting for a function that the user has
/// called, which could not return without it. Session and PastSession each own one.
class StuckGdb {
  public:
    /// `isFirst` is true if gdb has just missed its deadline.
    void check(pid_t gdb, pid_t debuggee, bool isFirst);
    /// Returns how that gdb has ended, as the words after "ended with".
    [[nodiscard]] std::string takeEndText(int waitStatus);

  private:
    std::string m_standstill; ///< at the last check
    bool m_killed = false;
};

} // namespace stopline::agent
