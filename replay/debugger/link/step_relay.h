#pragma once

#include "replay/debugger/link/agent_link.h"
#include "replay/protocol/step_protocol.h"

#include <QPointer>
#include <QProcess>

namespace stopline::agent {

/// Starts srun without the variables of a surrounding job or step, which would change its options.
void startSrun(QProcess& process, const QStringList& arguments);

/// The one srun through which the debugger reaches the gdbs of an attached Slurm step. It ends with its last
/// link.
class StepRelay : public QObject, public std::enable_shared_from_this<StepRelay> {
  public:
    /// The arguments are srun's.
    explicit StepRelay(const QStringList& arguments);
    ~StepRelay() override;

    /// Starts a gdb for the rank. The caller owns the link, which works as a DirectLink.
    [[nodiscard]] AgentLink* open(int rank, const QString& host, const QString& program, qint64 pid);

  private:
    void send(const StepMessage& message);
    void receive();
    void endAll();

    QProcess m_srun;
    StepReader m_reader;
    QString m_lastReason; ///< It says how the last gdb has ended.
    std::map<int, QPointer<mi::MiTransport>> m_gdbs;
};

} // namespace stopline::agent
