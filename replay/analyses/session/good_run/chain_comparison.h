#pragma once

#include "gdbmi/base/tasks/task_group.h"
#include "replay/analyses/session/good_run/good_chain.h"

#include <thread>

namespace stopline::parting {
class LinkComparison;
class RunPair;
} // namespace stopline::parting

namespace stopline::replay {

class MainThreadCalls;
class RankTable;

/// Compares the links of a chain with those of the good run on a worker thread, and lets it ask both runs.
/// GoodPlaces and GoodRunCompanion each own one, and call it on the main thread.
class ChainComparison : public QObject {
  public:
    using SourceFinder = std::function<QString(const QString&)>;

    ChainComparison(const RankTable& ranks, GoodChain& good);
    ~ChainComparison() override;

    /// Its queries then give way to all others.
    void stayInBackground() { m_isInBackground = true; }
    [[nodiscard]] seek::Query withPriority(const seek::Query& query) const;
    /// Call it at the start of a new chain.
    void begin(const GoodRun& good, const SourceFinder& findSource);
    Future<OriginChain> compare(const OriginChain& bad, const OriginChain& good);
    /// See parting::LinkComparison::compareStop().
    Future<OriginChain> compareStop(const OriginChain& bad, const seek::Mark& stop, EventIndex call,
                                    EventIndex goodCall);
    /// Runs other work on both runs. The resulting chain is empty.
    Future<OriginChain> examine(const std::function<void(parting::RunPair&)>& work);
    /// Cancels the work, whose result then never comes.
    void cancel();

  private:
    Future<OriginChain> run(const std::function<OriginChain()>& work);

    const RankTable& m_ranks;
    GoodChain& m_good;
    bool m_isInBackground = false;
    std::unique_ptr<parting::LinkComparison> m_links;
    std::unique_ptr<parting::RunPair> m_runs;
    std::shared_ptr<MainThreadCalls> m_calls; ///< The worker's calls to the main thread.
    std::thread m_worker;
};

} // namespace stopline::replay
