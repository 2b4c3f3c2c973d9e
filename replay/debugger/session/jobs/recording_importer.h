#pragma once

#include <QObject>
#include <QString>

#include "replay/debugger/job/history/stored_history.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/model/recording/loaded_recording.h"

#include <memory>

namespace stopline::replay {

struct Core;
class CurrentRecording;
class LaunchFiles;
class LaunchSettings;
class Notices;
class PartialLoader;
class ProgramIo;
class RankTable;
class RecordSystem;
class RecordedValues;
class RecordingOpener;
class RecordingSetup;
class SessionEvents;

/// Why a job may have to start.
enum class StartCause : std::uint8_t {
    Move,  ///< The user wants to get to a place, and may not expect a job.
    Replay ///< The user has asked for the job.
};

struct OpenHistory {
    HistorySource source;
    StoredHistory stored;
};

/// Shows a recording file in place of a job, and prepares its replay. JobSystem owns it.
class RecordingImporter : public QObject {
    Q_OBJECT
  public:
    RecordingImporter(Core& core, RecordSystem& record, RecordingSetup& setup);

    /// Applies to the next file that is opened.
    void setAlone(const AloneOptions& options) { m_nextAlone = options; }
    void setLauncher(const LauncherChoice& choice) { m_launcher = choice; }
    [[nodiscard]] const LauncherChoice& launcher() const { return m_launcher; }
    void open(const QString& file);
    void leave();
    /// If a file is shown, asks whether its command may run. It always asks for another user's file, and
    /// otherwise only for a move.
    void confirmCommand(StartCause cause, const std::function<void(bool)>& then);
    /// If a file is shown, takes its command, input and values for the job that is about to start.
    void prepareReplay();
    /// The long history of the file that is shown, or whose ranks are restored.
    [[nodiscard]] const std::optional<OpenHistory>& history() const { return m_history; }
    /// Returns true if the job for this cause only restores ranks, and so does not run the program again.
    [[nodiscard]] bool restoresRanks(StartCause cause) const;
    /// The ranks that the first job of the shown file starts in place of its command, or null.
    [[nodiscard]] const LoneRanks* storedRanks() const { return m_stored.get(); }
    void setStoredRanks(std::shared_ptr<const LoneRanks> ranks);
    /// The end of each restored rank's saved time.
    [[nodiscard]] std::vector<Target> savedEnds() const;

  signals:
    /// The recording is about to be replaced by the file's.
    void installing(const stopline::replay::LoadedRecording& loaded);
    /// The recording is about to be replaced by the start of the file.
    void previewing();
    void replayPrepared();
    void historyChanged();
    void openedAlone(stopline::RankId rank);
    /// The receiver brings the saved ranks to these targets, which completes the opening.
    void restorable(const std::vector<stopline::replay::Target>& ends);

  private:
    void onPreview(std::unique_ptr<Recording> start);
    /// Returns an error message, or an empty string.
    [[nodiscard]] QString chooseLoneRanks(LoadedRecording& loaded, const AloneOptions& options);
    void onOpened(std::unique_ptr<LoadedRecording> loaded, const QString& wrong, bool usesHistory);
    /// Takes over the recording's output and bookmarks.
    void takeUsersState(LoadedRecording& loaded);
    void announceLoneRanks();
    [[nodiscard]] static std::optional<OpenHistory> historyOf(LoadedRecording& loaded);
    void setHistory(std::optional<OpenHistory> history);

    SessionEvents& m_events;
    RankTable& m_ranks;
    Notices& m_notices;
    LaunchSettings& m_launch;
    CurrentRecording& m_recording;
    RecordingOpener& m_opener;
    PartialLoader& m_loader;
    ProgramIo& m_io;
    LaunchFiles& m_launchFiles;
    RecordedValues& m_values;
    RecordingSetup& m_setup;
    AloneOptions m_nextAlone;
    std::shared_ptr<const LoneRanks> m_stored;
    std::optional<OpenHistory> m_history;
    LauncherChoice m_launcher;
    int m_openings = 0;
    bool m_previewing = false; ///< The start of a file is shown while the rest is read.
};

} // namespace stopline::replay
