// Decides when a recorded job is saved, and keeps the launcher from ending the job meanwhile.
#pragma once

#include "replay/debugger/job/history/history_keeper.h"
#include "replay/debugger/job/recorder/flight_save.h"
#include "replay/debugger/job/recorder/history_notices.h"
#include "replay/debugger/job/recorder/output_relay.h"
#include "replay/debugger/job/recorder/program_keeper.h"
#include "replay/debugger/job/recorder/save_estimate.h"
#include "replay/debugger/job/recorder/time_limit.h"

#include <set>

namespace stopline::replay {

/// RecordingJob owns it. At most one save runs at a time.
class FlightRecorder : public QObject {
    Q_OBJECT
  public:
    FlightRecorder(FlightOptions options, FlightFile file);

    /// It counts from the first rank's start, because srun may wait in the queue.
    void setStepLimit(std::optional<std::chrono::minutes> limit) { m_stepLimit = limit; }
    /// Call it before the launcher starts.
    void relayOutputOf(QProcess& launcher);
    /// Call it before the launcher starts, if the job has a file store.
    void setFileStore(const files::Store& store);
    /// Some of the job's output could not be written.
    [[nodiscard]] bool hasLostOutput() const { return m_output && m_output->hasLostOutput(); }
    /// Null without a long history.
    [[nodiscard]] HistoryKeeper* history() const { return m_history.get(); }
    /// Stores the end of the output, if the job was saved. A long history also needs the program.
    void onJobOver();
    [[nodiscard]] const ProgramKeeper& programs() const { return m_programs; }
    /// Call it before the link is configured with `config`.
    void add(RankId rank, agent::AgentLink* link, agent::RankConfig& config);
    /// The rank's end is in the file. This takes over AgentLink::finish(), which shows that end to the
    /// launcher.
    void onEnded(RankId rank);

    /// Saves a job that goes on, and stops it while its final states are written. Here and in
    /// saveBeforeEnd(), `cause` is a sentence without its full stop.
    void saveNow(const QString& cause);
    /// Saves a job that is about to be ended, and then calls `end`. A later call stops the saving, unless it
    /// comes within a second: `timeout` sends its signal twice. With `terminates`, the job has got SIGTERM.
    /// `end` then comes at once if the program handles that signal.
    void saveBeforeEnd(const QString& cause, const std::function<void()>& end, bool terminates = false);
    /// Nothing more is saved, and a save in progress is not continued. The output is still relayed.
    void abandon();
    [[nodiscard]] bool saving() const { return m_save != nullptr; }
    /// The job is going on after the present save, and may need the disk.
    [[nodiscard]] bool jobGoesOn() const { return !m_current.last; }
    /// Some agent is waiting for finish().
    [[nodiscard]] bool holdsRanks() const { return !m_held.empty(); }
    [[nodiscard]] const FlightOptions& options() const { return m_options; }
    [[nodiscard]] bool hasSaved() const { return m_hasSaved; }

  signals:
    void said(const QString& text);
    void needsRoom(dev_t device); ///< See OutputRelay::needsRoom().
    void idle();                  ///< A save is over, or the held ranks have been let go.

  private:
    struct Request {
        QString cause;
        std::optional<RankId> failed = std::nullopt;
        bool last = false;
        bool atNan = false; ///< The rank `failed` holds until the save is over.
        flight::Stopping stopping = flight::Stopping::All;
    };

    void onStatus(RankId rank, const agent::RankStatus& now);
    void onLinkFault(RankId rank, const QString& code);
    [[nodiscard]] std::chrono::milliseconds estimateSave();
    void request(const Request& request);
    void start(const Request& request);
    void spareGrace();
    void onSaved();
    void storeOutput();
    void release();

    FlightOptions m_options;
    FlightFile m_file;
    SaveEstimate m_estimate{m_options};
    TimeLimit m_timeLimit{[this] { return estimateSave(); }};
    std::optional<std::chrono::minutes> m_stepLimit;
    ProgramKeeper m_programs;
    std::unique_ptr<HistoryKeeper> m_history;
    std::unique_ptr<OutputRelay> m_output;
    QTimer m_outputDelay; ///< The last lines of an ended job may still be on their way.
    FlightLinks m_links;
    std::set<RankId> m_held;
    std::set<RankId> m_unreachable;
    FlightSave* m_save = nullptr; ///< The save is a child of this object.
    std::optional<Request> m_next;
    std::function<void()> m_endJob;
    std::uint64_t m_saves = 0;
    Request m_current;
    bool m_nanRequested = false;
    bool m_nanSaved = false;
    bool m_outputAwaited = false;
    bool m_lastRequested = false;
    QElapsedTimer m_sinceEndRequest;
    bool m_terminates = false;
    bool m_hasSaved = false;
    HistoryNotices m_notices{m_options.last, [this](const QString& text) { emit said(text); }};
};

} // namespace stopline::replay
