// A restored rank whose live process is its saved final state. That process stands at its stop from the
// start.
#pragma once

#include "gdbmi/gdb/gdb_session.h"
#include "replay/protocol/flight_protocol.h"

#include <QObject>

#include <functional>
#include <optional>

namespace stopline::replay {

class RankProcess;

/// Reports the stop of such a process without running it. The RankProcess owns it.
class FinalStop : public QObject {
    Q_OBJECT
  public:
    /// Awaits the agent's word that the process is a final state.
    explicit FinalStop(RankProcess& process);
    /// True if the process is a final state that has not run on.
    [[nodiscard]] bool stands() const { return m_stop.has_value(); }

    /// Takes the place of resuming the process, and then calls `report` with its stop. Returns false if the
    /// process is really to run, which ends its final state.
    bool answerResume(const std::function<void(const mi::StopEvent&)>& report);

  private:
    [[nodiscard]] mi::StopEvent stopEvent(int thread) const;

    RankProcess& m_process;
    std::optional<flight::FinalStop> m_stop;
    int m_thread = 0; ///< This is gdb's number. It is 0 until the stop has been shown.
};

} // namespace stopline::replay
