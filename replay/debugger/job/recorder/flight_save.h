// One save of a flight recorder: it has the agents stop their ranks and keep their checkpoints, and stores
// the suspects' images.
#pragma once

#include "replay/debugger/job/recorder/flight_options.h"
#include "replay/debugger/job/recorder/image_queue.h"
#include "replay/debugger/job/recorder/image_transfer.h"
#include "replay/debugger/job/recorder/program_keeper.h"

#include <QElapsedTimer>
#include <QTimer>

#include <QPointer>

#include <atomic>
#include <set>
#include <thread>

namespace stopline::replay {

struct SaveOrder {
    std::uint64_t serial = 1; ///< It counts the saves of the job.
    std::optional<RankId> failed = std::nullopt;
    flight::Stopping stopping = flight::Stopping::None;
    bool jobGoesOn = true;
    bool terminates = false; ///< See flight::KeepRequest.
    /// If it is set, the programs are stored before the images, and the stacks of stopped ranks are stored
    /// too.
    ProgramKeeper* programs = nullptr;
    /// A rank gets a further image shortly before its event here.
    std::map<RankId, EventIndex> visited = {};
};

/// FlightRecorder or LiveSave owns it, and makes a new one for each save.
class FlightSave : public QObject {
    Q_OBJECT
  public:
    /// Starts at once.
    FlightSave(FlightLinks links, FlightFile file, FlightOptions options, SaveOrder order, QObject* parent);
    ~FlightSave() override;
    FlightSave(const FlightSave&) = delete;
    FlightSave& operator=(const FlightSave&) = delete;

    /// What has been stored stays usable. `why` follows "because".
    void stop(const QString& why);
    /// Lets the stopped ranks go on, unless they are at their end. Final states that are not stored yet are
    /// lost.
    void unstopRanks();
    /// Silences the save and its parts, so that it takes no further step.
    void abandon();
    /// Returns the ranks that have at least one image.
    [[nodiscard]] QVector<int> savedRanks() const;
    [[nodiscard]] std::uint64_t bytes() const;
    [[nodiscard]] qint64 elapsedMs() const { return m_clock.elapsed(); }
    /// A rank may write its restart file when it gets SIGTERM.
    [[nodiscard]] bool programHandlesTermination() const { return m_handlesTermination; }

  signals:
    void said(const QString& text);
    void advanced();             ///< bytes() has grown.
    void terminationIsHandled(); ///< programHandlesTermination() has become true.
    void finished();

  private:
    void onKept(RankId rank, const QByteArray& bytes);
    void onFetched();
    void onTimerIsNear();
    [[nodiscard]] ProgramKeeper::AddChunk jobChunks();
    void storePrograms();
    void storeLibraries();
    void sampleStacks();
    void findRanks(const QString& path);
    void enqueue(const std::vector<RankId>& ranks);
    void awaitLateRank(RankId rank);
    [[nodiscard]] QString whyNoImage(RankId rank) const;
    void advance();
    void startTransfer(ImageQueue::Item item);
    void onTransferred(const ImageQueue::Item& item, ImageTransfer::Outcome outcome, const QString& why);
    void finish();

    FlightLinks m_links;
    FlightFile m_file;
    FlightOptions m_options;
    SaveOrder m_order;
    QElapsedTimer m_clock;
    QTimer m_patience; ///< It limits the wait for the agents' traces.
    std::size_t m_fetching = 0;
    std::map<RankId, flight::Kept> m_kept;
    std::set<RankId> m_chosen;
    std::set<RankId> m_late; ///< These ranks are chosen, but their agents have not answered yet.
    ImageQueue m_queue;
    std::map<RankId, ImageTransfer*> m_transfers; ///< The transfers are children of this object.
    QPointer<QObject> m_sampler;                  ///< The latest StackSampler, which is a child.
    std::set<QString> m_hostsWithoutFile;
    std::map<QString, QVector<int>> m_withoutFinalState; ///< The keys are the reasons.
    bool m_queueIsComplete = false;
    bool m_samplesStacks = false;
    bool m_ranksAreStopped = true;
    bool m_timerWasNear = false;
    std::int64_t m_mostPauseNs = INT64_MAX; ///< The timers of the ranks allow this pause.
    bool m_handlesTermination = false;
    bool m_isFull = false;
    bool m_finished = false;
    std::uint64_t m_bytes = 0; ///< It counts only the finished transfers.
    std::atomic<bool> m_cancelled{false};
    std::thread m_analysis;
};

} // namespace stopline::replay
