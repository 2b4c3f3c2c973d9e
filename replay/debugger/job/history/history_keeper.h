// The recorder's part of a long history: it decides when the ranks write a set of images, and tells the job's
// log what can be reached. See resources/docs/internals/history.md.
#pragma once

#include "replay/debugger/job/history/history_options.h"
#include "replay/debugger/job/history/history_store.h"
#include "replay/debugger/job/history/pause_forecast.h"
#include "replay/debugger/job/recorder/flight_file.h"
#include "replay/protocol/history/history_protocol.h"
#include "tracelib/files/disk_flag.h"

#include <QDeadlineTimer>
#include <QTimer>

namespace stopline::replay {

/// FlightRecorder owns it, and has one only if the job keeps a history. At most one set is open at a time.
class HistoryKeeper : public QObject {
    Q_OBJECT
  public:
    explicit HistoryKeeper(const HistoryOptions& options);

    /// The history leaves room for the mapped files that this store lists.
    void setFileStore(const files::Store& store) { m_fileStore = store; }
    /// The job's output waits for room on this file system.
    void giveRoomOn(dev_t device);

    /// Before the launcher starts. Returns why no history can be kept, or nothing.
    [[nodiscard]] QString start(const QString& recording, std::int64_t started);
    /// Call it before the link is configured with `config`.
    void add(RankId rank, agent::AgentLink* link, agent::RankConfig& config);
    /// A rank has ended or the job is being ended, so no further set can be completed.
    void stopCutting();
    /// The job has failed, or is being ended. Its ranks can still make calls after the save, but the history
    /// ends before that, unless the job goes on after all.
    void setJobEnded(bool hasEnded);
    /// The new recording has taken its name, so the history of the one before goes.
    void onRecordingFinished();
    /// There will be no recording.
    void discard();

    /// Returns true if some rank stands still for its image.
    [[nodiscard]] bool pausesJob() const;

  signals:
    void said(const QString& text);

  private:
    using Cut = history::RankReport::Cut;
    struct Rank {
        QPointer<agent::AgentLink> link;
        history::RankReport report = {};
        std::uint64_t memoryBytes = 0;
        bool isCounted = false; ///< Its report belongs to the open set, and will not change any more.
    };

    void onReport(RankId number, const history::RankReport& report);
    void onCutReport(RankId number, Rank& rank);
    void onTick();
    void askRanks();
    void onAnswers();
    void beginSet(std::int64_t mostPauseNs);
    void completeSet();
    void abandonSet(const QString& why);
    void closeSet();
    void measureDisk();
    [[nodiscard]] QString whyNoRoomForSet(std::uint64_t bytes) const;
    void giveRoom();
    void end(const QString& why);
    void order(const Rank& rank, const history::Order& order) const;
    void sayOnce(const QString& text);
    [[nodiscard]] static std::uint64_t estimateOf(const Rank& rank);
    [[nodiscard]] std::uint64_t averageEstimate() const;
    /// The ranks no longer pause for the open set.
    [[nodiscard]] bool isWritten() const;
    [[nodiscard]] std::int64_t now() const;
    void adviseOnThinning(std::uint64_t setBytes);

    HistoryOptions m_options;
    HistoryStore m_store;
    std::optional<files::Store> m_fileStore;
    std::optional<files::DiskFlag> m_holdsDisk; ///< This host may have no agent that raises the flag.
    QString m_recording;
    std::int64_t m_started = 0;
    std::int64_t m_originNs = 0; ///< This is CLOCK_MONOTONIC at the job's start.
    std::map<RankId, Rank> m_ranks;
    std::size_t m_jobSize = 0;
    QTimer m_tick;
    QTimer m_nextSet;
    QDeadlineTimer m_indexDue;

    std::uint64_t m_openSet = 0; ///< It is 0 if no set is open.
    std::size_t m_countedRanks = 0;
    std::size_t m_ranksWithCounts = 0; ///< So many have stored their counts for the open set.
    std::int64_t m_lastCutNs = 0;      ///< A rank was last seen to begin its cut at this time.
    QDeadlineTimer m_setDeadline{QDeadlineTimer::Forever};
    std::chrono::seconds m_patience{30}; ///< Ranks that make no MPI call get this much time.
    std::chrono::milliseconds m_period{0};

    std::uint64_t m_question = 0; ///< This is the latest question about the ranks' timers.
    std::size_t m_answers = 0;
    PauseForecast m_forecast;
    QDeadlineTimer m_forecastFades{0};
    std::int64_t m_allowedPauseNs = 0; ///< This is the limit of the open set. It is 0 for the first set.
    bool m_hasSaidSkip = false;        ///< A skip has been reported since the last complete set.

    QDeadlineTimer m_roomGiven{0}; ///< While it runs, the last step answers further requests for room.
    QDeadlineTimer m_roomShort{0}; ///< While it runs, a further request means that the step has not sufficed.
    QStringList m_said;
    bool m_cuts = true;
    bool m_hasEnded = false;
    bool m_hasCompletedSet = false;
    bool m_hasThinned = false; ///< The budget has cost a complete set.
};

} // namespace stopline::replay
