#include "replay/debugger/link/step_relay.h"

#include "replay/debugger/link/agent_link_impl.h"
#include "replay/debugger/link/direct_link.h"

#include <unistd.h>

namespace stopline::agent {

void startSrun(QProcess& process, const QStringList& arguments) {
    QProcessEnvironment environment = QProcessEnvironment::systemEnvironment();
    for (const QString& name : environment.keys()) {
        if ((name.startsWith(u"SLURM_") && !name.startsWith(u"SLURM_CONF")) || name.startsWith(u"SRUN_")) {
            environment.remove(name);
        }
    }
    process.setProcessEnvironment(environment);
    process.setChildProcessModifier([] { ::setsid(); }); // the terminal's Ctrl+C is not for srun
    process.start(QStringLiteral("srun"), arguments);
}

StepRelay::StepRelay(const QStringList& arguments) {
    connect(&m_srun, &QProcess::readyReadStandardOutput, this, &StepRelay::receive);
    const auto onState = [this](QProcess::ProcessState state) {
        if (state == QProcess::NotRunning) {
            endAll();
        }
    };
    connect(&m_srun, &QProcess::stateChanged, this, onState, Qt::QueuedConnection);
    startSrun(m_srun, arguments);
}

StepRelay::~StepRelay() {
    constexpr int kDetachMs = 60'000; // a killed gdb would leave its breakpoints in the rank
    m_srun.disconnect(this);
    m_srun.closeWriteChannel();
    m_srun.waitForFinished(kDetachMs);
}

AgentLink* StepRelay::open(int rank, const QString& host, const QString& program, qint64 pid) {
    using Kind = StepMessage::Kind;
    auto* gdb = new LinkTransport([self = shared_from_this(), rank](const QByteArray& bytes) {
        self->send({rank, Kind::Mi, bytes.toStdString()});
    });
    Hello hello;
    hello.program = program;
    hello.host = host;
    hello.remote = true;
    AgentLink* link = DirectLink::around(*gdb, hello, pid, [this, rank](const Command& command) {
        if (command.is<commands::Stop>()) {
            send({rank, Kind::Stop});
        } else if (command.is<commands::Kill>()) {
            send({rank, Kind::Detach});
        }
    });
    gdb->setParent(link);
    m_gdbs[rank] = gdb;
    send({rank, Kind::Start, host.toStdString()});
    return link;
}

void StepRelay::send(const StepMessage& message) {
    if (m_srun.state() != QProcess::NotRunning) {
        m_srun.write(QByteArray::fromStdString(encodeStepMessage(message)));
    }
}

void StepRelay::receive() {
    for (const StepMessage& message : m_reader.take(bytesView(m_srun.readAllStandardOutput()))) {
        const auto gdb = m_gdbs.find(message.rank);
        if (gdb == m_gdbs.end() || !gdb->second) {
            continue;
        }
        if (message.kind != StepMessage::Kind::Ended) {
            emit gdb->second->received(QByteArray::fromStdString(message.bytes));
        } else if (m_gdbs.size() > 1) {
            emit m_gdbs.extract(gdb).mapped()->closed(QString::fromStdString(message.bytes));
        } else { // the last link closes when srun has ended, so that the destructor need not wait
            m_lastReason = QString::fromStdString(message.bytes);
            m_srun.closeWriteChannel();
        }
    }
}

void StepRelay::endAll() {
    const QString said = QString::fromLocal8Bit(m_srun.readAllStandardError()).trimmed().section(u'\n', -1);
    for (const auto& [rank, gdb] : std::exchange(m_gdbs, {})) {
        if (gdb) {
            emit gdb->closed(m_lastReason.isEmpty()
                                 ? QStringLiteral("The srun of its gdb has ended. %1").arg(said).trimmed()
                                 : m_lastReason);
        }
    }
}

} // namespace stopline::agent
