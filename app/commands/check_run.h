#pragma once

#include "app/commands/output_tail.h"
#include "app/commands/record_main.h"
#include "replay/analyses/checks/findings/hangs/stall_tracker.h"
#include "replay/model/recording/loaded_recording.h"

#include <QDeadlineTimer>

namespace stopline::app {

using SampledStacks = std::map<RankId, std::vector<CodeAddress>>;
/// See CheckReport::stacks. A rank that was outside MPI gets its sample, if it has one.
[[nodiscard]] std::vector<std::vector<replay::FindingSource>>
lastStacks(const replay::LoadedRecording& loaded, const SampledStacks& samples);

/// One run under `stopline check`. It ends a job that deadlocks or takes too long, and owns the recording
/// until that is kept.
class CheckRun {
  public:
    enum class Output { Direct, Copied, Hidden };
    /// A `timeout` of 0 means no limit.
    CheckRun(QString file, std::chrono::milliseconds timeout, Output output);
    ~CheckRun();
    CheckRun(const CheckRun&) = delete;
    CheckRun& operator=(const CheckRun&) = delete;

    [[nodiscard]] const QString& file() const { return m_file; }
    /// After a rank has ended, the launcher gets time to end the job with its own messages and exit code.
    /// It is for --each-job, where a rank can also run without Stopline.
    void awaitLauncher() { m_awaitsLauncher = true; }
    /// Call it before the job starts.
    void watch(replay::RecordingJob& job);
    /// Call it after the job. Returns why the recording cannot be read, or an empty string.
    [[nodiscard]] QString analyse(const RunEnd& end);
    /// Gives the recording this name if possible. Returns the name that it has.
    QString keep(const QString& name);

    [[nodiscard]] const replay::LoadedRecording& loaded() const { return m_loaded; }
    [[nodiscard]] const std::vector<replay::Finding>& findings() const { return m_findings; }
    [[nodiscard]] const QStringList& unchecked() const { return m_unchecked; }
    [[nodiscard]] QString output() const { return m_output.text(); }
    /// See CheckReport::stacks.
    [[nodiscard]] std::vector<std::vector<replay::FindingSource>> stacks() const;

  private:
    void searchDeadlock(replay::RecordingJob& job);
    void warnOfStandstill(const replay::Finding& finding);
    void endJob(replay::RecordingJob& job, std::string_view why);
    void onOutput(int stream, const QByteArray& bytes);

    QString m_file;
    std::chrono::milliseconds m_timeout;
    Output m_outputMode;
    replay::StallTracker m_stalls;
    QDeadlineTimer m_nextSearch{0};
    QDeadlineTimer m_repeatSearch{QDeadlineTimer::Forever};
    bool m_awaitsLauncher = false;
    bool m_ending = false;
    bool m_kept = false;
    QStringList m_warnings; ///< The warnings that were shown while the job ran.
    OutputTail m_output;
    SampledStacks m_stacks; ///< The stacks of the local ranks that were outside MPI.
    replay::LoadedRecording m_loaded;
    std::vector<replay::Finding> m_findings;
    QStringList m_unchecked;
};

} // namespace stopline::app
