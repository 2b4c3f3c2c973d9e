#pragma once

#include <QElapsedTimer>
#include <QObject>
#include <QString>
#include <QTimer>

#include "replay/model/order/replay_logs.h"
#include "replay/model/recording/recording.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <thread>
#include <vector>

namespace stopline::replay {

/// Builds the order logs of a recording on a worker thread. ReplayOrder owns it. The recording must not
/// change meanwhile. The destructor cancels the work and waits for the thread.
class OrderLogBuilder : public QObject {
    Q_OBJECT
  public:
    using Done = std::function<void(const std::shared_ptr<const ReplayLogs>&)>;
    /// Calls `done` once, from the event loop. For `enough`, see Recording::makeReplayLogs().
    OrderLogBuilder(Recording& recording, ReplayBy how, std::vector<std::uint64_t> enough, Done done);
    ~OrderLogBuilder() override;
    /// The text is empty at first.
    [[nodiscard]] QString progress() const;

  signals:
    void progressed();

  private:
    /// Runs in slices on the main thread, because the window reads the races meanwhile.
    void lookForRaces();
    void make();

    Recording& m_source;
    ReplayBy m_how;
    std::vector<std::uint64_t> m_enough;
    Done m_done;
    LogsProgress m_progress;
    bool m_racesKnown = false;
    QElapsedTimer m_since;
    QTimer m_tick;
    std::thread m_thread;
};

} // namespace stopline::replay
