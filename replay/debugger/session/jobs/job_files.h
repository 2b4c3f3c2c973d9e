#pragma once

#include "replay/debugger/files/file_protection.h"
#include "replay/debugger/files/run_progress.h"

#include <QTimer>

#include <set>

namespace stopline::replay {

struct Core;
class LaunchFiles;
struct LaunchSpec;
struct LoadedRecording;
class Notices;
class RankProcess;
class RankTable;
class RecordSystem;

/// Protects the user's files across the jobs of a session, and decides which execution's files are the real
/// ones. JobSystem owns it.
class JobFiles : public QObject {
  public:
    JobFiles(Core& core, RecordSystem& record);

    /// Replays of a recording file never publish.
    void useRecording(const LoadedRecording& loaded);
    /// Reports changed inputs and unprotected files, each once. `then` learns whether to go back. Unless
    /// the program `mayRunAgain`, no file is at risk.
    void confirm(bool mayRunAgain, const std::function<void(bool)>& then);
    /// The paths that the job has changed, as far as this host sees them.
    void listOutputs(const std::function<void(const FileFindings&)>& then);

    /// Call when the ranks of the previous job are gone. The job may start when `then` is called.
    void beginJob(bool replay, const LaunchSpec& launch, const std::function<void()>& then);
    /// Returns the value for RankConfig::files.
    [[nodiscard]] const QByteArray& settings() const { return m_settings; }
    void watch(RankProcess* rank);
    /// The next job repeats this execution. `chosen` says that the user has picked the outcome of a race in
    /// it.
    void noteExecution(int number, bool chosen);
    /// The job has departed from its recording.
    void noteBranch(int number);
    void noteAssignment() { ++m_variant.assignments; }
    /// With `keepsLayer`, past processes may still read the files of the run.
    void endJob(bool keepsLayer = false);
    void close();

  private:
    /// Runs of one variant should write the same files.
    struct Variant {
        int execution = 0;
        bool chosen = false;
        int assignments = 0;
        QStringList changedInputs;
    };
    struct Run {
        Variant variant;
        bool finished = false; ///< All ranks have succeeded.
        bool setAside = false; ///< Its files are to go beside the real ones.
        RunProgress progress;
        std::set<int> succeeded; ///< These ranks have exited with code 0.
        bool publishes = false;  ///< The run is a replay of this session's own job.
        qint64 beginNs = 0;
        qint64 lastActiveNs = 0;
    };
    struct Unloaded {
        QString directory;
        QString path;
        QByteArray journal;
    };
    void warn(const QString& text);
    void loadRecording();
    void report(const FileFindings& found, const std::function<void(bool)>& then);
    void noteStatus(const RankProcess& rank);
    void updateStanding();
    void publish();

    const RankTable& m_ranks;
    Notices& m_notices;
    LaunchFiles& m_launchFiles;
    FileProtection m_protection;
    QByteArray m_settings;
    std::optional<Unloaded> m_unloaded; ///< Merely viewing a recording creates no store.
    std::shared_ptr<Run> m_run;
    std::shared_ptr<Run> m_furthest; ///< It is null for a recording file.
    std::set<QString> m_accepted;
    QTimer m_nextPublish;
    Variant m_variant; ///< It belongs to the next job.
    bool m_launcherLogsReported = false;
    bool m_closed = false;
};

} // namespace stopline::replay
