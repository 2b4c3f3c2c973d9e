#pragma once

#include "replay/analyses/checks/findings/analysis.h"
#include "replay/analyses/checks/findings/suppressions.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/protocol/memory_protocol.h"

#include <QObject>
#include <QTimer>

namespace stopline::replay {

struct Core;
class ExecutionEvidence;
class PartialLoader;
class RaceFinder;
class RankTable;
class RecordSystem;
class ReplayOrder;
class TraceFollower;

/// Keeps the findings of the recording on show, and notices a deadlock while the job runs. AnalysisSystem
/// owns it.
class FindingMonitor final : public QObject, public FindingApi {
    Q_OBJECT
  public:
    FindingMonitor(Core& core, RecordSystem& record, ExecutionEvidence& evidence, RaceFinder& races);

    void setWatching(bool on) override;
    [[nodiscard]] bool watching() const override { return m_watch.isActive(); }
    void setShown(bool shown) override;
    void update() override;
    void cancel() override;
    [[nodiscard]] bool busy() const override { return m_wanted; }
    [[nodiscard]] int percent() const override { return m_analysis ? m_analysis->percent() : 0; }
    [[nodiscard]] bool upToDate() const override;

    [[nodiscard]] const std::vector<Finding>& findings() const override { return m_findings; }
    [[nodiscard]] const std::vector<Finding>& suppressed() const override { return m_suppressed; }
    [[nodiscard]] CallFacts factsOf(CallRef call) const override;
    [[nodiscard]] CallStack stackAt(RankId rank, const std::vector<std::uint64_t>& addresses) const override;
    [[nodiscard]] const Finding* deadlock() const override;
    [[nodiscard]] bool deadlockIsCertain() const override { return m_certain; }
    void noteTimeout() override { m_timedOut = true; }
    [[nodiscard]] QStringList unchecked() const override { return m_unchecked; }
    [[nodiscard]] QString suppress(const QString& rule, bool keep) override;

    /// These findings stay until the recording is replaced.
    void setMemoryFindings(memory::Subject subject, std::vector<Finding> findings);
    void setBuildFindings(std::vector<Finding> findings);
    void dropSightings();

  signals:
    void changed();
    void progressed();
    void problem(const QString& text);

  private:
    void onTick();
    /// Returns false if that needs earlier events. It then loads them, which leads to another search.
    bool searchDeadlock();
    void loadForDeadlock();
    void onRest();
    void request();
    void start();
    void work();
    void publish();
    /// Works as deadlock() does, but also returns one that may resolve by itself.
    [[nodiscard]] const Finding* standstill() const;

    const RankTable& m_ranks;
    ExecutionEvidence& m_evidence;
    TraceFollower& m_follower;
    PartialLoader& m_loader;
    RaceFinder& m_races;
    const ReplayOrder& m_order;

    QTimer m_watch;
    QTimer m_rest;
    QTimer m_slice;
    std::unique_ptr<FindingAnalysis> m_analysis;
    std::uint64_t m_analysing = 0; ///< The number of events when it began.
    std::uint64_t m_analysed = 0;
    bool m_wanted = false;
    bool m_reading = false;
    bool m_refreshesForDeadlock = false;
    bool m_shown = false;
    bool m_inDeadlock = false;
    bool m_certain = false;
    bool m_mayResolve = false; ///< See Deadlock.
    bool m_timedOut = false;
    QStringList m_unchecked;
    std::vector<Finding> m_all;
    std::vector<Finding> m_ofBuild;
    std::vector<Finding> m_memory;
    /// The number of findings at the start of `m_memory` that come from the search for data races.
    std::ptrdiff_t m_ofThreads = 0;
    std::vector<Finding> m_findings;
    std::vector<Finding> m_suppressed;
    Suppressions m_suppressions; ///< The suppressions of this session, without those of the file.
    QString m_lastProblem;
};

} // namespace stopline::replay
