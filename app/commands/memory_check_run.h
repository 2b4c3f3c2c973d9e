#pragma once

#include "app/cli/command_line.h"
#include "app/commands/output_tail.h"
#include "app/commands/recorded_end.h"
#include "replay/debugger/job/recorder/time_limit.h"

#include <QDeadlineTimer>

namespace stopline::app {

/// One run under `stopline check --memory` or `--threads`, or under `stopline explain`. It is a debugging run
/// without a user, because the search needs checkpoints, and ranks that are held when they crash. The
/// findings are the session's. The subcommand owns it. The session and the command line must outlive it.
class MemoryCheckRun : public QObject {
  public:
    MemoryCheckRun(replay::UsesAll session, const CommandLine& line);
    /// Ends the job.
    ~MemoryCheckRun() override;

    /// Ctrl+C and the approach of Slurm's time limit then stop the job, and leave it alive for a search.
    void keepJobForSearch();
    /// Runs the job until it ends, fails, deadlocks or times out, and makes the ordinary findings. Returns
    /// false if no rank has started. `isHopeless` is asked at growing intervals. It leaves the job paused,
    /// and true ends the run.
    bool runJob(const std::function<bool()>& isHopeless = {});
    /// Shows the progress of a search until it is over, and cancels it at an interrupt or at the limit.
    void awaitSearch(const std::function<bool()>& isOver, QDeadlineTimer limit = QDeadlineTimer::Forever);
    void forgetInterrupt() { m_interrupted = false; }
    /// Returns the reason if the search could not begin.
    QString searchMemory();

    [[nodiscard]] bool interrupted() const { return m_interrupted; }
    [[nodiscard]] QString output() const { return m_output.text(); }

  private:
    /// Returns false if the recording cannot be opened.
    bool openRecording();
    void passInput();
    void awaitEnd(const std::function<bool()>& isHopeless, QDeadlineTimer limit);
    /// Looks at the ranks, and lets them go on from a signal that is no crash.
    bool jobIsOver();
    /// Runs the event loop. Returns false if the time is over first.
    static bool waitUntil(const std::function<bool()>& condition,
                          QDeadlineTimer deadline = QDeadlineTimer::Forever);

    replay::UsesAll m_session;
    const CommandLine& m_line;
    OutputTail m_output;
    bool m_ended = false;
    bool m_interrupted = false;
    /// It is true once the launcher's messages about its killed job are of no interest.
    bool m_quiet = false;
    std::optional<QDeadlineTimer> m_deadlock;
    std::optional<RecordedEnd> m_recordedEnd;
    std::optional<replay::TimeLimit> m_timeLimit;
    std::optional<QDeadlineTimer> m_answerDue; ///< It is set when the time limit is near.
    bool m_awaitsEnd = false;
    QStringList m_said;
};

} // namespace stopline::app
