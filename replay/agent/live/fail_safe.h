// Keeps a recorded rank alive when its agent fails.
#pragma once

#include <functional>
#include <sys/types.h>

namespace stopline::agent {

/// A launcher takes the agent's end for the rank's. So an agent that crashes or aborts stays in its signal
/// handler, where it only passes signals on and waits for the rank.
struct FailSafe {
    pid_t rank = 0;
    pid_t launcher = 0;
    int signalFd = -1;
    /// These three must be async-signal-safe. The first makes the rank independent of the agent.
    std::function<void()> freeRank;
    std::function<void(int signal)> passOn;
    /// The rank's wait status if the agent has reaped it, else -1.
    std::function<int()> reapedStatus;
    /// It may crash or hang, and is then given up.
    std::function<void(int signal)> cleanUp;
};

/// Call it once, on the main thread.
void installFailSafe(FailSafe failSafe);

/// Lets the launcher see the rank's own end. If a signal has ended the rank, the agent dies of it too, and
/// this does not return. It is async-signal-safe.
[[nodiscard]] int endAsRank(int status);

} // namespace stopline::agent
