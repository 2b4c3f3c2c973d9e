#pragma once

#include "gdbmi/gdb/gdb_session.h"

#include <QObject>
#include <QTimer>

#include <functional>
#include <optional>

namespace stopline::replay {

class Peeker;
class RankProcess;

/// Asks gdb for the level of the wrapper in which the stopped thread works. There is none if the thread waits
/// in the kernel on behalf of the program.
void findBusyWrapper(RankProcess& process, const std::function<void(std::optional<int>)>& handler);

/// Lets a live rank that a pause has caught in a wrapper of the preloaded library return to the caller. A
/// replay takes another way through a wrapper, so it could not reach a stop inside. A rank that waits in the
/// kernel stays there. The process owns this object.
class WrapperExit : public QObject {
  public:
    /// What this object asks of its process.
    struct Driver {
        std::function<void(int level)> finishFrame;
        std::function<void(quint64 address)> runTo; ///< This serves a rank without gdb.
        std::function<void()> pauseAgain;
        std::function<void()> stay;
    };

    WrapperExit(RankProcess& process, Driver driver);

    /// The user's pause has stopped the process. This resumes it or calls `stay`, perhaps later.
    void begin();
    [[nodiscard]] bool isUnderWay() const { return m_pause.has_value(); }
    /// Takes the next stop of the process, and returns the stop that the user is to see.
    [[nodiscard]] mi::StopEvent end(const mi::StopEvent& stop);
    void cancel();

  private:
    [[nodiscard]] bool mayBeNeeded() const;
    void beginWithGdb();
    void beginWithAgent();
    void awaitExit();

    RankProcess& m_process;
    Driver m_driver;
    std::optional<mi::StopEvent> m_pause; ///< This is the stop inside the wrapper.
    QTimer m_patience;
    Peeker* m_peeker = nullptr; ///< The process owns it. Most ranks never need one.
};

} // namespace stopline::replay
