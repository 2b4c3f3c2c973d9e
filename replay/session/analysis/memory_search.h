#pragma once

#include "replay/analysis/loop_finder.h"
#include "replay/session/api/memory_api.h"

#include <QTimer>

namespace stopline::seek {
struct Answer;
}

namespace stopline::replay {

struct Core;
class CurrentRecording;
class ExecutionEvidence;
class FindingMonitor;
class RankTable;
class RecordSystem;
class SearchOperation;
class TraceFollower;

/// Has each rank's seeker search for memory errors, a few ranks per host at a time, and hands the findings to
/// the monitor.
class MemorySearch final : public QObject, public MemoryApi {
  public:
    MemorySearch(Core& core, RecordSystem& record, SearchOperation& search, ExecutionEvidence& evidence,
                 FindingMonitor& findings);

    Status start() override;
    [[nodiscard]] bool searching() const override { return m_searching; }
    [[nodiscard]] const std::vector<RankMemory>& ranks() const override { return m_results; }
    [[nodiscard]] const Finding* offer() const override;
    Status goTo(const FindingSide& side) override;

  private:
    struct Host {
        std::vector<RankId> waiting; ///< the next one last
        std::size_t places = 1;      ///< for further ranks at the same time
    };

    void searchAll();
    void askRanks(const std::vector<RankId>& ranks);
    void askReceivers();
    [[nodiscard]] std::size_t ranksAtOnce(const std::vector<RankId>& ranks) const;
    void askWaitingRanks(const QString& host);
    void onAnswer(RankMemory& result, const seek::Answer& answer) const;
    void showProgress();
    void findLoops();
    void conclude();
    void publish();

    const RankTable& m_ranks;
    const CurrentRecording& m_recording;
    TraceFollower& m_follower;
    SearchOperation& m_search;
    ExecutionEvidence& m_evidence;
    FindingMonitor& m_findings;

    std::vector<RankMemory> m_results;
    bool m_searching = false;
    std::map<QString, Host> m_hosts;
    std::size_t m_answered = 0; ///< in this round, as the next one
    std::size_t m_asked = 0;
    bool m_asksReceivers = false; ///< the second round
    QTimer m_slice;
    std::size_t m_loopRank = 0; ///< whose main loop is looked for
    std::optional<LoopFinder> m_loops;
};

} // namespace stopline::replay
