#include "tracelib/files/store_keeper.h"

#include <array>
#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

namespace stopline::files {

StoreKeeper::StoreKeeper(const std::string& agent, const std::string& root) {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) {
        return;
    }
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, ends[0], STDIN_FILENO);
    posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
    posix_spawn_file_actions_adddup2(&actions, STDOUT_FILENO, STDERR_FILENO);
    posix_spawnattr_t attributes;
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID); // out of reach of signals to the job
    const std::array<const char*, 8> words{
        "sh",         "-c",   R"(read -r line; exec "$@")", "stopline-keeper", agent.c_str(), kRecoverOption,
        root.c_str(), nullptr};
    if (::posix_spawn(&m_pid, "/bin/sh", &actions, &attributes, const_cast<char* const*>(words.data()),
                      environ) != 0) {
        m_pid = -1;
    }
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    ::close(ends[0]);
    m_lifeline = ends[1];
}

StoreKeeper::~StoreKeeper() {
    if (m_pid > 0) {
        ::kill(m_pid, SIGKILL);
        while (::waitpid(m_pid, nullptr, 0) < 0 && errno == EINTR) {
        }
    }
    ::close(m_lifeline);
}

} // namespace stopline::files
