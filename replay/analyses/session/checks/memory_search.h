#pragma once

#include "replay/analyses/session/api/memory_api.h"
#include "replay/analyses/session/checks/debug_builds.h"
#include "replay/debugger/session/search/operation/search_operation.h"

namespace stopline::replay {

struct Core;
class CurrentRecording;
class ExecutionEvidence;
class FindingMonitor;
class RankTable;
class RecordSystem;

/// Has each rank's seeker search for memory errors or data races, a few ranks per host at a time, and hands
/// the findings to the monitor. AnalysisSystem owns it.
class MemorySearch final : public QObject, public MemoryApi {
  public:
    MemorySearch(Core& core, RecordSystem& record, SearchOperation& search, ExecutionEvidence& evidence,
                 FindingMonitor& findings);

    Status start(memory::Subject subject) override;
    [[nodiscard]] bool searching() const override { return m_searching; }
    [[nodiscard]] const std::vector<RankMemory>& ranks() const override { return m_results; }
    [[nodiscard]] const Finding* offer() const override;
    Status goTo(const FindingSide& side) override;
    [[nodiscard]] DebugBuildApi& debugBuild() override { return m_debugBuilds; }

  private:
    Task<Destinations> searchAll(memory::Subject subject);
    Task<Destinations> findAccess(RankId rank, seek::Query query) const;
    Task<> askRanks(const std::vector<RankId>& ranks);
    /// Gives the ranks the unset bytes that they have received, and returns those to ask again.
    std::vector<RankId> findReceivers();
    [[nodiscard]] std::size_t ranksAtOnce(const std::vector<RankId>& ranks) const;
    /// Takes one rank after the other from the end of the queue.
    Task<> askInTurn(std::shared_ptr<std::vector<RankId>> queue);
    void onAnswer(RankMemory& result, const seek::Answer& answer) const;
    void showProgress();
    Task<> findLoops();
    void publish();

    const RankTable& m_ranks;
    const CurrentRecording& m_recording;
    SearchOperation& m_search;
    ExecutionEvidence& m_evidence;
    FindingMonitor& m_findings;
    DebugBuilds m_debugBuilds;

    std::vector<RankMemory> m_results;
    memory::Subject m_subject = memory::Subject::Memory; ///< The subject of `m_results`.
    bool m_searching = false;
    /// It is true if memory was searched in this execution, even if a search for data races has followed.
    bool m_searchedMemory = false;
    std::size_t m_answered = 0; ///< `m_answered` and `m_asked` count the ranks of this round.
    std::size_t m_asked = 0;
    bool m_asksReceivers = false; ///< It is true in the second round.
};

} // namespace stopline::replay
