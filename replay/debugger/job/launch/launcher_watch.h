#pragma once

#include <QObject>
#include <QTimer>

namespace stopline::replay {

[[nodiscard]] bool isOpenMpi4Launcher(qint64 pid);

/// Detects a deadlocked launcher. RecordingJob owns it. The mpirun of Open MPI 4 and 5 sometimes deadlocks in
/// PMIx, mostly after a job has aborted. Its main thread then waits for a lock, and its other threads are
/// idle or wait for one too. A launcher that passes output to a slow reader differs: one of its threads is in
/// a write.
class LauncherWatch : public QObject {
    Q_OBJECT
  public:
    LauncherWatch();
    /// Call it when all ranks have ended. Other launchers are not watched.
    void start(qint64 pid);

  signals:
    void deadlocked();

  private:
    void look();

    QTimer m_timer;
    qint64 m_pid = 0;
    int m_looksInLock = 0;
};

} // namespace stopline::replay
