#pragma once

#include "replay/analyses/session/good_run/chain_comparison.h"
#include "replay/analyses/session/good_run/verdict_test.h"
#include "replay/debugger/session/search/origin/origin_commands.h"

namespace stopline::replay {

/// Follows the counterpart of the user's chain in the good run, compares each link, and tests the verdict by
/// an experiment. ReferenceComparison owns it. It is the companion of `origin` for as long as it exists.
class GoodRunCompanion final : public ChainCompanion {
    Q_DECLARE_TR_FUNCTIONS(GoodRunCompanion)

  public:
    GoodRunCompanion(const RankTable& ranks, SearchOperation& search, OriginCommands& origin,
                     GoodChain::SessionFactory sessions);
    ~GoodRunCompanion() override;

    [[nodiscard]] bool active() const override { return m_good.active(); }
    void begin(const GoodRun& good, const SourceFinder& findSource) override;
    void startAt(const OriginChoice& theirs) override { m_good.start(m_run.recording, theirs); }
    void follow(const OriginChoice& choice) override;
    void showTerm(quint64 term) override;
    void stop() override;
    void close() override;
    Task<Comparison> compare(OriginChain& chain, std::optional<OriginChoice> choice) override;
    Task<> compareStop(OriginChain& chain, seek::Mark stop, EventIndex call, EventIndex goodCall) override;

    /// After begin(), says that the chain starts at this differing message.
    void startsAt(const compare::Difference& difference) { m_test.begin(m_run, difference); }
    /// Takes the replay of another chain for the next start. They must not search at once.
    void shareReplayOf(const GoodChain& other) { m_good.shareReplayOf(other); }
    /// Returns the counterpart of the user's chain. It exists only while the companion is active.
    [[nodiscard]] const OriginChain& chain() const { return m_good.chain(); }
    [[nodiscard]] const ChainRepair& repair() const { return m_test.repair(); }

  private:
    Future<Result<OriginChain>> awaitGoodRun();
    /// Returns the term of a sum that both runs must show before they are compared, or 0.
    [[nodiscard]] quint64 termToCompare(const OriginChain& own, const OriginChain& good) const;

    SearchOperation& m_search;
    OriginCommands& m_origin;
    GoodRun m_run;
    GoodChain m_good;
    ChainComparison m_comparison;
    VerdictTest m_test{m_search, m_good};
};

} // namespace stopline::replay
