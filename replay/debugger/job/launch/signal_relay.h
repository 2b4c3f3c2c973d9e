#pragma once

#include "replay/protocol/host/signal_witness.h"

#include <QDeadlineTimer>
#include <QObject>
#include <QTimer>

class QProcess;

namespace stopline::replay {

/// Stopline stands where the launcher would. This passes Stopline's signals on, unless their sender has
/// reached the launcher too. There is at most one relay, and it lasts as long as the application.
class SignalRelay : public QObject {
    Q_OBJECT
  public:
    enum class Scope {
        All,
        /// Without the signals that end, suspend or resume Stopline itself.
        Notifications,
    };
    /// The first call creates the relay and decides its scope.
    static SignalRelay& start(Scope scope);
    /// Makes this launcher the receiver.
    static void setLauncher(QProcess& launcher);
    /// This signal is meant for Stopline, and is not passed on.
    void reserve(int signal) { m_reserved = signal; }
    /// SIGINT then only causes interrupted(). Later launchers must leave the terminal's process group.
    static void shieldJobs();
    /// Later launchers get a process group of their own, so that a signal to Stopline's group reaches them
    /// only through the relay. It does nothing in a terminal's foreground, where a launcher may ask for a
    /// password.
    static void separateLaunchers();
    [[nodiscard]] static bool separatesLaunchers();
    /// Stops or continues the launcher. SIGCONT is not passed on in between.
    static void holdLauncher(bool held);
    /// Gives a forked child the signal actions that Stopline has inherited. Async-signal-safe.
    static void restoreInheritedActions();

  signals:
    /// The signal ends the job or asks for that. The launcher has not been sent it yet.
    void interrupted(int signal);
    void reservedSignalCame();

  private:
    explicit SignalRelay(Scope scope);
    void readSignals();
    void relay(int signal, bool fromKernel);
    void stopIfLauncherHas();

    int m_reserved = 0;
    agent::SignalWitness m_witness;
    QTimer m_stopWatch; ///< It runs after SIGTSTP, at which some launchers stop.
    QDeadlineTimer m_stopWatchEnd;
};

} // namespace stopline::replay
