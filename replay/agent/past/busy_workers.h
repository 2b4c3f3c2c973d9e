// The thread that makes a rank's calls can come to the end of the data log while the others are still behind.
#pragma once

#include <cstdint>
#include <optional>
#include <sys/types.h>

namespace stopline::agent {

/// Tells when the threads of a past process have got as far as they can. PastSession owns it.
class BusyWorkers {
  public:
    /// False for good once all threads sleep, or have worked for a few seconds since the first call. A thread
    /// that gdb has stopped in the program counts as busy.
    [[nodiscard]] bool remain(pid_t process);

  private:
    std::optional<std::int64_t> m_firstWorkNs;
    std::int64_t m_lastBusyNs = 0;
    bool m_done = false;
};

} // namespace stopline::agent
