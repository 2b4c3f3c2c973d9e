// `stopline --job`: the debugger takes one job of a command, such as a job script.
#pragma once

#include "app/cli/command_line.h"
#include "app/commands/job_exchange.h"

namespace stopline::app {

/// Holds the command whose job the debugger has taken. main() owns it. The command stays suspended while this
/// exists, so that the files which it has prepared stay too. Then it is killed, since its job has not run for
/// it. At SIGTERM, make would delete the result, and a script could go on.
class ChosenJob {
  public:
    /// `arguments` are Stopline's own.
    explicit ChosenJob(const QStringList& arguments) : m_exchange(arguments) {}
    ~ChosenJob();
    ChosenJob(const ChosenJob&) = delete;
    ChosenJob& operator=(const ChosenJob&) = delete;

    /// Runs `line.launch.command` up to the chosen job, and makes that the launch. It needs no application
    /// object. Returns what is wrong, or an empty string.
    [[nodiscard]] QString find(CommandLine& line);

  private:
    [[nodiscard]] QString start(const replay::LaunchSpec& launch);
    void adopt(const QJsonObject& job, replay::LaunchSpec& launch);

    JobExchange m_exchange;
    pid_t m_command = 0; ///< The command's pid, which is also its process group and its session.
    bool m_suspended = false;
    QFile m_input;
};

/// The launcher's side calls this. If the job is the chosen one, it returns true when the debugger has ended.
[[nodiscard]] bool offerJob(const JobPost& post, int number, const QStringList& command,
                            const QString& choice);

} // namespace stopline::app
