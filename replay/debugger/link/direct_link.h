#pragma once

#include "gdbmi/gdb/gdb_process.h"
#include "replay/debugger/link/agent_link.h"

namespace stopline::agent {

/// Stands in for the agent of a process that Stopline did not start, or of a core file. It runs a local gdb
/// and has no trace. AgentLink::kill() only ends that gdb, which detaches.
class DirectLink : public QObject {
  public:
    /// `pid` is 0 for a core file. The caller owns the link.
    static AgentLink* create(const QString& gdb, const QString& scriptDirectory, const QString& program,
                             qint64 pid);
    /// Such a link for a gdb that runs elsewhere. `perform` gets the commands that an agent would.
    static AgentLink* around(mi::MiTransport& gdb, const Hello& hello, qint64 pid,
                             const std::function<void(const Command&)>& perform);
    ~DirectLink() override;

  private:
    explicit DirectLink(qint64 pid) : m_pid(pid) {}
    void perform(const Command& command);
    void withdrawStop();

    mi::GdbProcess m_gdb;
    qint64 m_pid;
    bool m_stopSent = false;
};

} // namespace stopline::agent
