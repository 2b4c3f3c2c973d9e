#include "gdbmi/base/process/process_tree.h"

#include <gtest/gtest.h>

#include <array>
#include <csignal>
#include <sys/wait.h>
#include <unistd.h>

namespace stopline::process {
namespace {

pid_t startSleeper() {
    const pid_t pid = ::fork();
    if (pid == 0) {
        ::sleep(60);
        ::_exit(0);
    }
    return pid;
}

/// Returns the wait status.
int awaitEnd(pid_t child) {
    int status = -1;
    ::waitpid(child, &status, 0);
    return status;
}

TEST(KillOwnGroup, SparesTheOtherTasksThatSlurmPutsIntoIt) {
    std::array<int, 2> go{};
    ASSERT_EQ(::pipe(go.data()), 0);
    const pid_t agent = ::fork();
    if (char byte = 0; agent == 0 && ::read(go[0], &byte, 1) == 1) {
        const pid_t rank = startSleeper();
        killOwnGroup();
        ::_exit(awaitEnd(rank) == SIGKILL ? 0 : 1);
    }
    const pid_t otherAgent = startSleeper();
    EXPECT_EQ(::setpgid(agent, agent), 0);
    EXPECT_EQ(::setpgid(otherAgent, agent), 0);
    EXPECT_EQ(::write(go[1], "", 1), 1);
    EXPECT_EQ(awaitEnd(agent), 0);
    ::kill(otherAgent, SIGTERM);
    EXPECT_EQ(awaitEnd(otherAgent), SIGTERM);
    ::close(go[0]);
    ::close(go[1]);
}

} // namespace
} // namespace stopline::process
