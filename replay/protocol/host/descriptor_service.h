// Opens Stopline's files for the processes of a rank that run in another user namespace.
// tracelib/format/control/descriptor_service.h has the protocol.
#pragma once

#include "replay/protocol/host/agent_mpi.h"

#include <atomic>
#include <optional>
#include <thread>

namespace stopline::agent {

/// Serves only this user's descendants of this process, and only files without a name that belong to
/// Stopline. The agent's Session owns it.
class DescriptorService {
  public:
    DescriptorService();
    ~DescriptorService();
    DescriptorService(const DescriptorService&) = delete;
    DescriptorService& operator=(const DescriptorService&) = delete;

    /// Becomes readable at the first request; call start() then. -1 afterwards. Most jobs never need the
    /// thread.
    [[nodiscard]] int firstRequest() const { return m_started ? -1 : m_listener; }
    /// A thread answers, because the agent sometimes waits for the process that asks.
    void start();

    /// Tells once that a rank has asked from another PID namespace.
    [[nodiscard]] std::optional<FaultText> takeNotice();

  private:
    void serve();
    void answer(int connection);

    int m_listener = -1;
    bool m_started = false;
    std::thread m_thread;
    std::atomic<bool> m_foreignPids{false};
    bool m_told = false;
};

/// Why a rank in its own PID namespace is not recorded.
[[nodiscard]] FaultText pidNamespaceFault();

} // namespace stopline::agent
