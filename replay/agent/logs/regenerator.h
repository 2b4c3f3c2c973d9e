#pragma once

#include "replay/agent/connection/agent_connection.h"
#include "replay/agent/past/replay_process.h"

#include <memory>

namespace stopline::agent {

/// A replay without gdb whose sends restore messages that domino logging has dropped. DominoService owns it,
/// and it owns its process.
class Regenerator {
  public:
    /// `process` has not started yet.
    explicit Regenerator(std::unique_ptr<ReplayProcess> process);
    ~Regenerator();
    Regenerator(const Regenerator&) = delete;
    Regenerator& operator=(const Regenerator&) = delete;

    [[nodiscard]] ReplayProcess& process() const { return *m_process; }
    /// Passes the new sends to the debugger, and a failure too. False once the replay is over.
    bool forward(Connection& window);

  private:
    std::unique_ptr<ReplayProcess> m_process;
    int m_file;
    off_t m_forwarded = 0;
};

} // namespace stopline::agent
