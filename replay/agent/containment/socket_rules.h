#pragma once

#include "replay/agent/containment/file_rules.h"

namespace stopline::containment {

/// Decides whom a contained job may talk to: its own processes, the debugger, and the services that look up
/// the names of users and hosts. The supervisor owns it, and the FileRules must outlive it.
class SocketRules {
  public:
    SocketRules(FileRules& files, unsigned debuggerPort) : m_files(files), m_debuggerPort(debuggerPort) {}

    /// The call's first argument is a socket of the job.
    void noteSocket(const SystemCall& call);
    [[nodiscard]] Objection checkBind(const SystemCall& call);
    /// For a `sockaddr` in the thread's memory, which may be null.
    [[nodiscard]] Objection checkPeer(const SystemCall& call, std::uint64_t address,
                                      std::uint32_t bytes) const;
    /// For the headers of sendmsg() and sendmmsg().
    [[nodiscard]] Objection checkMessages(const SystemCall& call, int count) const;

  private:
    struct Address;
    [[nodiscard]] Objection checkUnixPeer(const SystemCall& call, const Address& peer) const;
    [[nodiscard]] Objection checkInternetPeer(const Address& peer) const;
    [[nodiscard]] bool hasForeignServer(unsigned port) const;
    [[nodiscard]] bool hasForeignServer(const std::string& abstractName) const;

    FileRules& m_files;
    unsigned m_debuggerPort;
    std::set<ino_t> m_sockets;
};

} // namespace stopline::containment
