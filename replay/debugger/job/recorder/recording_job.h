// Runs a job without any debugger and writes what its ranks record into a file.
#pragma once

#include "replay/debugger/link/agent_link.h"
#include "replay/debugger/job/recorder/fetch_rounds.h"
#include "replay/debugger/job/recorder/flight_options.h"
#include "replay/debugger/job/recorder/outage_watch.h"
#include "replay/debugger/job/launch/input_tee.h"
#include "replay/debugger/job/job.h"
#include "replay/model/recording/recording_writer.h"
#include "replay/debugger/job/launch/launcher_watch.h"
#include "tracelib/files/disk_space.h"

#include <QElapsedTimer>
#include <QObject>
#include <QString>
#include <QTimer>

#include <memory>
#include <vector>

namespace stopline::files {
class StoreLease;
}

namespace stopline::replay {

class RecordingRoom;
class FlightRecorder;
class ProgramKeeper;

/// The launcher has our standard input, output and error. What the ranks record is fetched every second, so
/// that little is left to be fetched when they end, and the rest at their end, however they end.
class RecordingJob : public QObject {
    Q_OBJECT
  public:
    RecordingJob(const LaunchSpec& spec, const Installation& installation, const QString& file,
                 QObject* parent = nullptr);
    ~RecordingJob() override;

    /// Makes the file and starts the job. Empty, or what is wrong: nothing has been started and no file is
    /// left then.
    [[nodiscard]] QString start();
    /// Ranks delay their calls at random, so that rare orders happen; 0: they do not. Before start().
    void setJitter(quint64 seed) { m_jitter = seed; }
    /// Which receives race is found while the job runs (tracelib/preload/features/order/online.h), and a replay of the recording is told the
    /// sources of those alone. Before start().
    void setFindRaces(bool find) { m_findRaces = find; }
    /// The job's memory is at the same addresses each time, as in a replay; else the system chooses, as without us. Before start().
    void setFixedAddresses(bool fixed) { m_fixedAddresses = fixed; }
    /// Stores each rank's data log too. Before start().
    void setStoreData(bool store) { m_storeData = store; }
    /// Keeps each rank's recent past, and saves it when the job fails. Before start().
    void setFlight(const FlightOptions& options);
    /// Null without setFlight().
    [[nodiscard]] FlightRecorder* flight() const { return m_flight.get(); }
    /// The job replays a recording, whose file journal is in `files`. Before start().
    void setReplay(std::unique_ptr<files::StoreLease> files, Job::Configure configure);
    /// A rank whose agent cannot record it runs without one. Before start().
    void makeAgentsOptional() { m_agentsAreOptional = true; }
    /// The job can change nothing outside this store; see containment::runContained(). Before start().
    void contain(const QString& store, const QString& report);
    /// How often each rank is fetched. Before start().
    void setFetchPeriod(int milliseconds) { m_fetch.setPeriod(std::chrono::milliseconds(milliseconds)); }
    /// The job's output goes to output() and no longer to ours. Before start().
    void captureOutput();
    /// Writes all that has been fetched, and returns the path under which the unfinished file can be read.
    [[nodiscard]] QString flush();
    [[nodiscard]] std::int32_t rankCount() const { return m_jobs.rankCount(); }
    /// Null if the rank has not connected.
    [[nodiscard]] const agent::AgentLink* link(RankId rank) const;
    /// Events that all ranks have recorded so far, as last fetched.
    [[nodiscard]] quint64 eventsSeen() const;
    /// A number that changes whenever a rank makes a call. It includes what the agents report by themselves, because a
    /// large job or a full disk can delay the fetch of a rank for minutes.
    [[nodiscard]] quint64 progress() const;
    /// progress() may stand still in a healthy job, because of an outage, an unrecorded rank, or a launcher that
    /// waits for its nodes. Call it regularly.
    [[nodiscard]] bool mayHideProgress();
    /// No rank has failed, and all have finished with MPI. The job can go on for any time without a call.
    [[nodiscard]] bool hasLeftMpi() const;
    /// A rank has an MPI whose calls cannot be recorded.
    [[nodiscard]] bool hasUnknownMpi() const { return m_unknownMpi; }
    /// How the rank ended that is most likely the cause of a job that ended badly; empty when every rank ended well.
    [[nodiscard]] QString failure() const;
    /// From here on ranks that a signal to end ends, or of whose end nothing is told (agents may be killed with their ranks),
    /// have ended by this: "killed by stopline after 60 s without a new call".
    void setEndedBy(const QString& what) { m_endedBy = what; }
    /// Gives a signal to the launcher. The job may end by it; finished() follows then.
    void signalLauncher(int signal) { m_launcher.sendSignal(signal); }
    /// Ends a job that hangs, as quickly as its launcher allows.
    void kill();
    /// For a FaultRescue: dismisses the agents, and exits the process when the launcher ends. False if it has ended.
    bool abandon(int signal);
    /// A signal asked for the end: what is said and waited for is kept short.
    [[nodiscard]] bool over() const { return m_over; }

  signals:
    void fetched(stopline::RankId rank, stopline::EventIndex event, bool inCall);
    void output(int stream, const QByteArray& bytes); ///< stream 1 or 2
    void said(const QString& text); ///< for the user, a line
    /// The file is written as far as it can be. Exit code of the job as the launcher gave it, 128 + signal
    /// where one ended it; 1 where the job says 0 and there is no file.
    void finished(int exitCode);

  private:
    struct Rank;

    void onAgent(agent::AgentLink* link);
    bool fetchRunning(std::int32_t number);
    void fetch(Rank& rank, std::function<void(bool)> then);
    void onFault(Rank& rank, const QString& code, const QString& text, const QString& remedy);
    void onEnded(Rank& rank);
    void onClosed(Rank& rank);
    void keep(Rank& rank, bool last);
    void add(ChunkType type, std::int32_t rank, std::string bytes);
    void keepData(Rank& rank, agent::DataHeader header, std::string_view bytes);
    [[nodiscard]] bool crowdsDisk(std::uint64_t furtherBytes = 0) const;
    [[nodiscard]] files::DiskSpace diskSpace() const;
    void sayNoRoom();
    void complete(Rank& rank, int waitStatus);
    [[nodiscard]] QString endedBy(const Rank& rank) const;
    void sayFault(const QString& text);
    void watchLauncher();
    void onLauncherDeadlocked();
    void onLauncherFinished();
    void checkComplete();
    void writeFile();
    void writeJob();
    bool writeFileJournal(const QString& recording);
    void takeOverPartName();
    void noteFailure(const Rank& rank);
    [[nodiscard]] SiteTable sites() const;
    [[nodiscard]] Rank* rankOf(std::int32_t number) const;

    LaunchSpec m_spec;
    Installation m_installation;
    QString m_file;
    RecordingWriter m_writer;
    JobLauncher m_launcher;
    std::unique_ptr<InputTee> m_input; ///< null: the launcher reads a file
    bool m_agentsAreOptional = false;
    QStringList m_supervisor; ///< The command under which the launcher runs, if there is one.
    JobTable m_jobs;
    std::vector<std::unique_ptr<Rank>> m_ranks; ///< by row; null: has not come
    FetchRounds m_fetch;
    QTimer m_patience; ///< for ranks that are still on their way when the launcher has ended
    LauncherWatch m_launcherWatch;
    OutageWatch m_outages;
    QElapsedTimer m_clock;
    qint64 m_started = 0; ///< ns since 1970
    int m_exitCode = 0;
    int m_failureCode = 0; ///< of the first failure; stands for that of a launcher that crashes or has to be killed
    bool m_launcherKilled = false;
    bool m_launcherStopped = false;
    bool m_startFailed = false;
    quint64 m_jitter = 0;
    bool m_findRaces = false;
    bool m_storeData = false;
    std::unique_ptr<FlightRecorder> m_flight;
    std::unique_ptr<RecordingRoom> m_room; ///< from the start on
    std::shared_ptr<ProgramKeeper> m_programs; ///< with data logs
    Job::Configure m_configureReplay;
    bool m_fixedAddresses = false;
    bool m_unknownMpi = false;
    bool m_faultSaid = false;
    bool m_awaitsPartName = false; ///< an earlier file has it, and stays until a rank has called MPI
    struct Chunk {
        ChunkType type;
        std::int32_t rank;
        std::string bytes;
    };
    std::vector<Chunk> m_unwritten; ///< what did not fit when it came
    QString m_endedBy;
    std::unique_ptr<files::StoreLease> m_files; ///< null: files are not recorded
    std::int32_t m_firstFailed = -1;
    QString m_firstFailure;
    int m_failureWeight = 0;
    bool m_over = false;
    QStringList m_faultsSaid;
};

} // namespace stopline::replay
