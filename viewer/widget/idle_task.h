#pragma once

#include "replay/model/summaries/deadline.h"

#include <QTimer>

#include <functional>

namespace stopline::viewer {

/// Runs a computation in short slices between the events of the window. It is a member of the widget whose
/// work it does, and runs in that widget's thread. Destroying it cancels the work.
class IdleTask {
  public:
    /// `slice` returns true when the work is complete.
    explicit IdleTask(std::function<bool(replay::Deadline)> slice) : m_slice(std::move(slice)) {
        m_timer.setSingleShot(true);
        QObject::connect(&m_timer, &QTimer::timeout, &m_timer, [this] { runNow(); });
    }

    void start(int delayMs = 0) { m_timer.start(delayMs); }
    /// Runs the first slice at once.
    void runNow() {
        m_timer.stop();
        if (!m_slice(replay::Deadline::slice())) {
            start();
        }
    }
    void cancel() { m_timer.stop(); }
    [[nodiscard]] bool running() const { return m_timer.isActive(); }

  private:
    std::function<bool(replay::Deadline)> m_slice;
    QTimer m_timer;
};

} // namespace stopline::viewer
