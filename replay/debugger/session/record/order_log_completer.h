#pragma once

#include <QObject>
#include <QTimer>

#include "replay/model/recording/replay_logs_maker.h"

#include <functional>
#include <memory>

namespace stopline::replay {

class CurrentRecording;
class SessionEvents;

/// Makes the whole order logs for a job that started with partial ones. It works in slices on the main
/// thread, because the job adds to the recording meanwhile. ReplayOrder owns one for each such job.
class OrderLogCompleter : public QObject {
    Q_OBJECT
  public:
    using Done = std::function<void(const std::shared_ptr<const ReplayLogs>&)>;
    /// Calls `done` once, from the event loop.
    OrderLogCompleter(const CurrentRecording& recording, SessionEvents& events, Done done);

  private:
    void work();

    const CurrentRecording& m_recording;
    Done m_done;
    QTimer m_turn;
    std::unique_ptr<ReplayLogsMaker> m_maker;
};

} // namespace stopline::replay
