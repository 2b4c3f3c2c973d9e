#include "replay/agent/history/rank_agent.h"

#include "gdbmi/base/process/descriptors.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/wire.h"

#include <array>
#include <csignal>
#include <fcntl.h>
#include <fstream>
#include <iterator>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

namespace stopline::agent {

/// It uses posix_spawn(), because some MPI libraries cannot bear a fork.
RankAgent::RankAgent(const std::string& program, const history::ReplayPlan& plan)
    : m_answer(::memfd_create("stopline-result", MFD_CLOEXEC)) {
    const FileDescriptor input(::memfd_create("stopline-plan", MFD_CLOEXEC));
    if (!input.valid() || !m_answer.valid()) {
        throw history::HistoryError::ofSystem("no agent can be started");
    }
    history::appendWhole(input.get(), wire::encode(plan), "the plan of a rank");
    ::lseek(input.get(), 0, SEEK_SET);
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_adddup2(&actions, input.get(), STDIN_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, m_answer.get(), STDOUT_FILENO);
    // The program prints its output again.
    ::posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
    std::string name = program;
    std::string option = history::kReplayRankOption;
    const std::array<char*, 3> arguments{name.data(), option.data(), nullptr};
    const int error = ::posix_spawn(&m_pid, program.c_str(), &actions, nullptr, arguments.data(), environ);
    ::posix_spawn_file_actions_destroy(&actions);
    if (error != 0) {
        throw history::HistoryError::ofSystem(program + " cannot be started", error);
    }
}

RankAgent::~RankAgent() {
    if (!m_result) {
        ::kill(m_pid, SIGKILL);
        ::waitpid(m_pid, nullptr, 0);
    }
}

const std::optional<history::ReplayResult>& RankAgent::result() {
    if (!m_result && ::waitpid(m_pid, nullptr, WNOHANG) != 0) {
        std::ifstream answer(process::descriptorPath(m_answer.get()));
        m_result =
            wire::decode<history::ReplayResult>(std::string(std::istreambuf_iterator<char>(answer), {}))
                .value_or(history::ReplayResult{.error = "its agent was killed"});
    }
    return m_result;
}

} // namespace stopline::agent
