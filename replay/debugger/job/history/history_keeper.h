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
    /// The new recording has taken its name, so the history of the one before goes.
    void onRecordingFinished();
    /// There will be no recording.
    void discard();

    /// Some rank stands still for its image.
    [[nodiscard]] bool pausesJob() const;

  signals:
    void said(const QString& text);

  private:
    using Cut = history::RankReport::Cut;
    struct Rank {
        QPointer<agent::AgentLink> link;
        history::RankReport report = {};
        std::uint64_t memoryBytes = 0;
        bool isCounted = false; ///< its report is of the open set, and will not change any more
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
    [[nodiscard]] std::int64_t now() const { return history::timeOfDayNs() - m_started; }

    HistoryOptions m_options;
    HistoryStore m_store;
    std::optional<files::Store> m_fileStore;
    std::optional<files::DiskFlag> m_holdsDisk; ///< This host may have no agent that raises the flag.
    std::int64_t m_started = 0;
    std::map<RankId, Rank> m_ranks;
    std::size_t m_jobSize = 0;
    QTimer m_tick;
    QTimer m_nextSet;
    QDeadlineTimer m_indexDue;

    std::uint64_t m_openSet = 0; ///< 0: none
    std::size_t m_countedRanks = 0;
    std::int64_t m_lastCutNs = 0; ///< at which a rank was last seen to begin its cut
    QDeadlineTimer m_setDeadline{QDeadlineTimer::Forever};
    std::chrono::seconds m_patience{30}; ///< for ranks that make no MPI call
    std::chrono::milliseconds m_period{0};

    std::uint64_t m_question = 0; ///< the latest one about the ranks' timers
    std::size_t m_answers = 0;
    PauseForecast m_forecast;
    QDeadlineTimer m_forecastFades{0};
    std::int64_t m_allowedPauseNs = 0; ///< of the open set; 0 for the first one
    bool m_hasSaidSkip = false;        ///< since the last complete set

    QDeadlineTimer m_roomGiven{0}; ///< runs while further requests for room are answered by the last step
    QDeadlineTimer m_roomShort{0}; ///< runs while a further request means that the step has not sufficed
    QStringList m_said;
    bool m_cuts = true;
    bool m_hasEnded = false;
    bool m_hasCompletedSet = false;
};

} // namespace stopline::replay
