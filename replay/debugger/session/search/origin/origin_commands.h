#pragma once

#ifndef Q_MOC_RUN // moc cannot parse <concepts>
#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/chains/origin_chain.h"
#include "replay/debugger/session/api/origin_api.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/debugger/session/search/origin/chain_companion.h"
#include "replay/debugger/session/search/origin/chain_search.h"
#include "replay/debugger/session/search/origin/file_passage.h"
#include "replay/debugger/session/search/origin/nan_scan.h"
#include "replay/debugger/session/search/values/call_evaluator.h"
#include "replay/debugger/session/search/values/value_locator.h"
#endif

namespace stopline::replay {

struct Core;
class RankTargets;
class RecordSystem;
class StopSystem;
class VariableInspector;

/// Keeps the chain of a value and its operands. The commands fail at once, or begin a search operation.
/// SearchSystem owns it.
class OriginCommands final : public QObject, public OriginApi {
    Q_OBJECT
  public:
    OriginCommands(Core& core, RecordSystem& record, StopSystem& stops, SearchOperation& search);

    /// With null, chains are compared with no other run. The companion must be removed before it is
    /// destroyed.
    void setCompanion(ChainCompanion* companion);

    Status start(RankId rank, const QString& expression) override;
    Status startAtSent(const std::vector<Sender>& senders, const Scalar& scalar,
                       const GoodRun& good) override;
    Status startAtCall(const Sender& call, const GoodRun& good) override;
    Status startWith(const OriginChoice& choice) override;
    Status resume() override;
    /// As startAtSent(). `onBegun` is called once the companion has begun the new chain.
    Status startAtDifference(const std::vector<Sender>& senders, const Scalar& scalar, const GoodRun& good,
                             const std::function<void()>& onBegun);
    /// Follows a value together with its counterpart in a run of another layout.
    Status startWithCounterpart(const OriginChoice& choice, const OriginChoice& theirs, const GoodRun& good);
    /// Starts where a live rank has failed or is paused. `call` is its last one with a counterpart.
    Status startAtStop(RankId rank, EventIndex call, EventIndex goodCall, const GoodRun& good);
    Status findNan(NanList::Request request) override;
    Status visitNan(qsizetype operation) override;
    Status follow(std::optional<qsizetype> choice, bool repeats = false) override;
    Status showTerm(quint64 term) override;
    Status visit(qsizetype link) override;
    [[nodiscard]] QVector<OriginChoice> operandsOf(qsizetype link) const override;
    Status returnTo(qsizetype link) override;
    void clear() override;
    Status findTarget(RankId rank, const QString& expression, const TargetHandler& handler) override;

    [[nodiscard]] const OriginChain& chain() const override { return m_chain; }
    [[nodiscard]] FilePassage& files() { return m_files; }
    [[nodiscard]] const ChainSearch& extension() const { return m_extension; }
    [[nodiscard]] const NanList& nans() const override { return m_nans.list(); }
    [[nodiscard]] std::optional<qsizetype> current() const override { return m_current; }
    [[nodiscard]] bool reading() const override { return m_reading.active(); }
    Task<QString> evaluateCalls(RankId rank, QString expression, Error plain) override;
    void setSourceFinder(std::function<QString(const QString&)> finder) override {
        m_findSource = std::move(finder);
    }

  signals:
    void changed();

  private:
    // The tasks of the operations.
    Task<Destinations> followExpression(RankId rank, QString expression);
    Task<Destinations> followSent(std::vector<Sender> senders, Scalar scalar, GoodRun good,
                                  std::function<void()> onBegun);
    Task<Destinations> followAfresh(OriginChoice choice);
    Task<Destinations> followBoth(OriginChoice choice, OriginChoice theirs, GoodRun good);
    Task<Destinations> followStop(RankId rank, EventIndex call, EventIndex goodCall, GoodRun good);
    Task<Destinations> followNextNan(NanList::Request request);
    Task<Destinations> followNan(qsizetype operation);
    Task<Destinations> followTerm(quint64 term);
    Task<Destinations> visitLink(qsizetype number, OriginLink link);
    Task<Destinations> reportTarget(RankId rank, QString expression, TargetHandler handler);
    /// Takes the chain of the good run the same way, if there is one.
    Task<Destinations> extend(OriginChain chain, OriginChoice choice);
    /// Keeps the outcome for onFinished(), and leads to its last link.
    Task<Destinations> adopt(Task<ChainSearch::Outcome> search);
    [[nodiscard]] OriginChain chainFor(const ValueLocator::Start& start) const;

    // The work after an operation. These tasks return false if they have begun another one.
    void read(Task<bool> task);
    Task<bool> completeLastLink();
    Task<bool> compareWithGoodRun();
    Task<bool> compareStop(seek::Mark stop, EventIndex call, EventIndex goodCall);
    Task<bool> followLikelyChoice();
    Task<> nameOperands(const seek::Provenance& answer);

    void onFinished(bool ok);
    void onCancelling();
    void setRepeats(bool repeats);

    const RankTable& m_ranks;
    const RankTargets& m_targets;
    VariableInspector& m_inspector;
    SearchOperation& m_search;
    ChainSearch m_extension;
    FilePassage m_files{m_ranks, m_search, m_extension};
    CallEvaluator m_calls;
    ValueLocator m_locator;
    NanScan m_nans;
    ChainCompanion m_noCompanion;
    ChainCompanion* m_companion = &m_noCompanion;
    std::function<QString(const QString&)> m_findSource;
    OriginChain m_chain;
    /// What was known when a link was the last one. Its chain is stored without the links.
    struct Fork {
        OriginChain chain;
        std::optional<ChainSearch::LastQuery> query;
    };
    std::map<qsizetype, Fork> m_forks; ///< The keys are links.
    std::optional<qsizetype> m_current;
    std::optional<ChainSearch::LastQuery> m_lastQuery; ///< It belongs to `m_chain`.
    bool m_repeats = false;                            ///< A series of searches is under way.
    std::optional<qsizetype> m_visited;                ///< The visit under way goes to this link.
    /// This is the outcome of the search under way. It counts once the rank has arrived.
    std::optional<ChainSearch::Outcome> m_outcome;
    TaskGroup m_reading; ///< It runs the work between two operations.
};

} // namespace stopline::replay
