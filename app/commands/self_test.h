#pragma once

#include "replay/debugger/job/history/stored_history.h"
#include "replay/debugger/job/launch/doctor.h"

#include <QElapsedTimer>

namespace stopline::app {

/// Records, fails, restores and replays a small job under the site's launcher, with the commands that a user
/// would give. Its folder lies in the working directory, and stays after a problem.
class SelfTest {
  public:
    using Report = std::function<void(const replay::Diagnosis&)>;

    /// `launch` has no program.
    SelfTest(replay::LaunchSpec launch, Report report);

    /// Blocks. It ends at the first problem.
    void run();

  private:
    // These report their result, and return false for a problem.
    [[nodiscard]] bool compile();
    [[nodiscard]] bool record();
    [[nodiscard]] bool findSets();
    [[nodiscard]] bool restore();
    [[nodiscard]] bool replayTogether();
    [[nodiscard]] bool goBack();

    /// Returns the exit code, or nothing if the command has crashed or hung. Its output goes to `log`.
    /// `prefix` is a command that starts Stopline, or empty.
    [[nodiscard]] std::optional<int> runStopline(const QStringList& arguments, const QString& log,
                                                 const QStringList& prefix = {}) const;
    [[nodiscard]] bool runScript(const QStringList& verbs, const QString& recording, const QString& log,
                                 const QStringList& prefix = {}) const;
    /// Returns a prefix that runs its command once, on a host of the job.
    [[nodiscard]] QStringList onComputeNode() const;
    [[nodiscard]] QString pathOf(const QString& name) const { return m_folder + u'/' + name; }
    [[nodiscard]] QString failedRank() const { return QString::number(m_launch.ranks - 1); }
    bool pass(const QString& subject, const QString& text);
    bool fail(const QString& subject, const QString& text, const QString& log);

    replay::LaunchSpec m_launch;
    Report m_report;
    QString m_folder;
    QElapsedTimer m_stageClock;
    std::int64_t m_started = 0; ///< The start time of the recording.
    std::uint64_t m_lastSet = 0;
};

} // namespace stopline::app
