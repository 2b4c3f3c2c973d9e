// Processes that a rank's program has started and no longer waits for, as with system("... &").
#pragma once

#include <string>
#include <sys/types.h>
#include <vector>

namespace stopline::agent {

/// Codes of Fault frames that are only notices.
inline constexpr const char* kBackgroundWaitsCode = "background-waits";
inline constexpr const char* kBackgroundEndedCode = "background-ended";

[[nodiscard]] inline bool isBackgroundNotice(const std::string& code) {
    return code == kBackgroundWaitsCode || code == kBackgroundEndedCode;
}

struct BackgroundProcess {
    pid_t pid = 0;
    std::string name;
    bool inOwnSession = false;
};

/// The agent's living children that stem from the program. The rank and its wrapper script are among them
/// while they live. Checkpoints, replays and gdbs are not.
[[nodiscard]] std::vector<BackgroundProcess> programChildren();

/// MPICH's launcher leaks its output pipe into the rank under another number. It therefore also waits for
/// processes that have redirected their output.
[[nodiscard]] bool childHoldsLauncherOutput();

/// "gzip, sh", for messages.
[[nodiscard]] std::string namesOf(const std::vector<BackgroundProcess>& processes);

} // namespace stopline::agent
