#pragma once

#include "app/dap/stop_reporter.h"

namespace stopline::app::dap {

/// Prints the sentence of a deadlock, and pauses the job whenever ranks run inside one. The server owns it.
class DeadlockGuard : public QObject {
  public:
    DeadlockGuard(Adapter& adapter, StopReporter& stops);
    void setPausing(bool pausing) { m_pausing = pausing; }

  private:
    void check();

    Adapter& m_adapter;
    StopReporter& m_stops;
    QTimer m_timer;
    QString m_printed;
    bool m_pausing = true;
};

} // namespace stopline::app::dap
