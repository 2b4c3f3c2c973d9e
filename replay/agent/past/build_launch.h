#pragma once

#include <csignal>
#include <map>
#include <string>
#include <sys/types.h>
#include <vector>

namespace stopline::agent {

/// Starts a second build of the program with the arguments and the environment of the rank. DebugBuild makes
/// one for the start of its first process.
class BuildLaunch {
  public:
    /// `rank` is a process of the job's program.
    BuildLaunch(std::string path, pid_t rank);

    /// Why the file cannot stand in for that program; empty if it can.
    [[nodiscard]] std::string whyNot() const;
    void set(const std::string& name, const std::string& value) { m_environment[name] = value; }
    /// Its standard error is the descriptor `errors`. Returns its pid, or -1.
    [[nodiscard]] pid_t start(int errors, const sigset_t& signalMask);

  private:
    void prepend(const std::string& name, const std::string& value);
    void prepareEnvironment();

    std::string m_path;
    pid_t m_rank;
    std::vector<std::string> m_arguments;
    std::map<std::string, std::string> m_environment;
};

} // namespace stopline::agent
