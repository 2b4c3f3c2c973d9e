// Starts the groups of a joint replay, and collects their results. No message passes through here.
#pragma once

#include "replay/protocol/history/joint_protocol.h"

#include <QProcess>

namespace stopline::replay {

/// Owns the process of one joint replay. SpanReplay owns this object, and destroying it ends the replays.
class JointRun : public QObject {
    Q_OBJECT
  public:
    /// All hosts must see `folder`. Without a `launcher` command, one group runs on this host.
    JointRun(QString folder, QStringList launcher);
    ~JointRun() override;
    JointRun(const JointRun&) = delete;
    JointRun& operator=(const JointRun&) = delete;

    /// Returns why it cannot start, or nothing.
    [[nodiscard]] QString start(const history::JointPlan& plan);

    /// Asks the replays to end. Returns true if finished() is still to come.
    bool terminate();

    /// The share of the saved ranks' calls that is done, from 0 to 1. There is none while the ranks are being
    /// restored.
    [[nodiscard]] std::optional<double> progress() const { return m_progress; }

    // These hold after finished().
    /// Why there are no results, or nothing.
    [[nodiscard]] const QString& failure() const { return m_failure; }
    /// The results are ordered by rank.
    [[nodiscard]] const std::vector<history::ReplayResult>& results() const { return m_results; }
    /// A saved rank that has waited for a message when no rank could go on.
    struct Starvation {
        std::int32_t rank = 0;
        trace::MessageChannel channel;
    };
    [[nodiscard]] const std::optional<Starvation>& starvation() const { return m_starvation; }

  signals:
    void finished();

  private:
    void readOutput();
    [[nodiscard]] QString readResults();

    QString m_folder;
    QStringList m_launcher;
    QProcess m_process;
    QStringList m_lastLines;
    std::size_t m_ranks = 0;
    std::optional<double> m_progress;
    QString m_failure;
    std::vector<history::ReplayResult> m_results;
    std::optional<Starvation> m_starvation;
};

} // namespace stopline::replay
