// Runs the replays of all ranks on this host, each under an agent. Their messages do not pass through here.
#pragma once

#include "gdbmi/agent/history/history_protocol.h"
#include "gdbmi/agent/history/mapped_file.h"
#include "tracelib/format/control/exchange.h"

#include <QProcess>
#include <QTimer>

#include <map>

namespace stopline::replay {

/// Destroying it ends the replays.
class JointRun : public QObject {
    Q_OBJECT
  public:
    JointRun(QString agent, std::int32_t ranks);
    ~JointRun() override;
    JointRun(const JointRun&) = delete;
    JointRun& operator=(const JointRun&) = delete;

    /// Returns why it cannot start, or nothing. It fills in the plans' exchange.
    [[nodiscard]] QString start(std::vector<history::ReplayPlan> plans);

    /// Of the calls of the saved ranks, from 0 to 1. Nothing while they are being restored.
    [[nodiscard]] std::optional<double> progress() const;
    /// By rank, after finished().
    [[nodiscard]] const std::vector<history::ReplayResult>& results() const { return m_results; }
    /// A saved rank that has waited for a message when no rank could go on, and that message.
    struct Starvation {
        std::int32_t rank = 0;
        trace::MessageName message;
    };
    [[nodiscard]] const std::optional<Starvation>& starvation() const { return m_starvation; }

  signals:
    void finished();

  private:
    [[nodiscard]] QString createExchange();
    void look();
    void onAgentEnded(std::int32_t rank);

    QString m_agent;
    debuginfo::FileDescriptor m_file;
    std::optional<history::MappedFile> m_memory;
    trace::Exchange m_exchange;
    std::vector<std::int32_t> m_saved;
    std::map<std::int32_t, std::unique_ptr<QProcess>> m_agents;
    std::size_t m_running = 0;
    std::vector<history::ReplayResult> m_results;
    std::optional<Starvation> m_starvation;
    QTimer m_look;
    int m_idleLooks = 0;
};

} // namespace stopline::replay
