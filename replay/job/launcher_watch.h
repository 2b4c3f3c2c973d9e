#pragma once

#include <QObject>
#include <QTimer>

namespace stopline::replay {

[[nodiscard]] bool isOpenMpi4Launcher(qint64 pid);

/// Open MPI 4's mpirun sometimes deadlocks in PMIx_server_finalize, mostly after a job has aborted. Until
/// then its main thread waits only for files, also while it writes to a slow reader, so a long wait for a
/// lock reveals the deadlock.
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
