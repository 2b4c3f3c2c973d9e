#include "replay/protocol/host/background_processes.h"

#include "tracelib/format/mapping.h"

#include <gtest/gtest.h>

#include <array>
#include <csignal>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

namespace stopline::agent {
namespace {

/// The names of the program's children while one that has all other signals blocked exists.
std::string namesWithUnblocked(std::initializer_list<int> unblocked) {
    sigset_t mask;
    sigfillset(&mask);
    for (const int signal : unblocked) {
        sigdelset(&mask, signal);
    }
    posix_spawnattr_t attributes;
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setsigmask(&attributes, &mask);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
    std::array<int, 2> input{};
    std::array<int, 2> output{};
    EXPECT_EQ(::pipe(input.data()) + ::pipe(output.data()), 0);
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, input[0], STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&actions, output[1], STDOUT_FILENO);
    std::string program = "cat";
    std::string variable = std::string(trace::kMapVariable) + "=none";
    const std::array<char*, 2> arguments{program.data()};
    const std::array<char*, 2> environment{variable.data()};
    pid_t child = 0;
    if (::posix_spawnp(&child, "cat", &actions, &attributes, arguments.data(), environment.data()) != 0) {
        return "cat is missing";
    }
    char byte = 0; // the echo shows that the exec is complete
    EXPECT_EQ(::write(input[1], &byte, 1) + ::read(output[0], &byte, 1), 2);
    std::string names = namesOf(programChildren());
    ::kill(child, SIGKILL);
    ::waitpid(child, nullptr, 0);
    for (const int end : {input[0], input[1], output[0], output[1]}) {
        ::close(end);
    }
    posix_spawn_file_actions_destroy(&actions);
    posix_spawnattr_destroy(&attributes);
    return names;
}

TEST(ProgramChildren, ANewCheckpointIsNone) {
    EXPECT_EQ(namesWithUnblocked({SIGSYS}), "");
    EXPECT_EQ(namesWithUnblocked({SIGSYS, SIGTRAP}), ""); // forked under gdb
}

TEST(ProgramChildren, OtherSignalMasksAreTheProgramsOwn) {
    EXPECT_EQ(namesWithUnblocked({}), "cat");
    EXPECT_EQ(namesWithUnblocked({SIGSYS, SIGTRAP, SIGTERM}), "cat");
}

} // namespace
} // namespace stopline::agent
