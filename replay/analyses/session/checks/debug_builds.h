#pragma once

#include "replay/analyses/session/api/debug_build_api.h"
#include "replay/debugger/session/search/operation/search_operation.h"

#include <QDateTime>

namespace stopline::replay {

class ExecutionEvidence;
class FindingMonitor;

/// Has the agents replay ranks in the debug build, moves ranks there, and hands the findings to the monitor.
/// MemorySearch owns it.
class DebugBuilds final : public QObject, public DebugBuildApi {
  public:
    DebugBuilds(Core& core, SearchOperation& search, ExecutionEvidence& evidence, FindingMonitor& findings);

    [[nodiscard]] QString file() const override;
    Status setFile(const QString& path) override;
    Status show(RankId rank) override;
    Status leave(RankId rank) override;
    [[nodiscard]] bool comparing() const override { return m_uncompared || m_comparisons.active(); }
    [[nodiscard]] QString nameShown(RankId rank) const override;
    [[nodiscard]] const std::vector<RankBuildResult>& results() const override { return m_results; }
    [[nodiscard]] bool hasChecked() const override { return m_checkedNumber == m_number; }

    // The memory search calls these. The first two do nothing unless a file is named.
    void beginCheck();
    Task<> check(RankId rank);
    Status goTo(const FindingSide& side);

  private:
    [[nodiscard]] int currentNumber();
    RankBuildResult& entryOf(RankId rank);
    /// Replays up to the place of one of the rank's processes.
    Task<> replay(RankView until);
    Task<> compare(RankId rank);
    Task<Destinations> findSameCall(RankId rank);
    [[nodiscard]] Target targetOf(const debug_build::Report& report) const;
    void onSearchFinished(bool ok);
    void followWithFocus();
    void publish();

    Core& m_core;
    SearchOperation& m_search;
    ExecutionEvidence& m_evidence;
    FindingMonitor& m_findings;

    /// The path, its time and the job that `m_number` stands for.
    std::tuple<QString, QDateTime, int> m_version;
    int m_number = 0;
    int m_checkedNumber = -1;
    std::vector<RankBuildResult> m_results;
    bool m_unpublished = false;
    std::optional<RankId> m_uncompared; ///< The rank that is on its way into the build.
    TaskGroup m_comparisons;
    QVector<RankId> m_shown; ///< The ranks that are shown in the build.
    Focus m_earlierFocus;
};

} // namespace stopline::replay
