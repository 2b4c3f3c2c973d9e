// The user's private folder of served runs. Each has a socket, a lock and a log there.
#pragma once

#include "gdbmi/base/tasks/result.h"

#include <QStringList>

#include <memory>

namespace stopline::app {

struct RunAddress {
    QString folder;
    QString name;

    [[nodiscard]] QString socket() const { return folder + u'/' + name + QStringLiteral(".socket"); }
    [[nodiscard]] QString lock() const { return folder + u'/' + name + QStringLiteral(".lock"); }
    [[nodiscard]] QString log() const { return folder + u'/' + name + QStringLiteral(".log"); }
};

/// Returns the runs whose server is alive, sorted by name.
[[nodiscard]] Result<QList<RunAddress>> servedRuns();
/// An empty name means the only run.
[[nodiscard]] Result<RunAddress> findRun(const QString& name);
/// Returns a valid name that no run has, made from the path of a program or recording.
[[nodiscard]] QString unusedRunName(const QString& path);
[[nodiscard]] bool peerIsSameUser(qintptr socket);

/// Holds a name and its listening socket. It needs no QCoreApplication, so the process may fork afterwards.
class RunClaim {
  public:
    [[nodiscard]] static Result<std::shared_ptr<RunClaim>> take(const QString& name);
    explicit RunClaim(RunAddress address) : m_address(std::move(address)) {}
    /// Only closes the descriptors, which a forked process may share.
    ~RunClaim();
    Q_DISABLE_COPY_MOVE(RunClaim)

    [[nodiscard]] const RunAddress& address() const { return m_address; }
    [[nodiscard]] int listener() const { return m_listener; }
    /// Makes the folder, the lock and the socket again if somebody has deleted them, unless another run has
    /// the name by now. Returns true if listener() has changed.
    [[nodiscard]] bool renew();
    /// Frees the name for another run.
    void release();

  private:
    [[nodiscard]] Status lock();
    [[nodiscard]] Status listen();
    [[nodiscard]] bool holdsLock() const;

    RunAddress m_address;
    int m_lock = -1;
    int m_listener = -1;
};

} // namespace stopline::app
