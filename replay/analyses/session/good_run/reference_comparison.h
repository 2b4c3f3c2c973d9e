#pragma once

#include "replay/analyses/session/api/comparison_api.h"
#include "replay/analyses/session/good_run/good_places.h"
#include "replay/analyses/session/good_run/good_run_companion.h"
#include "replay/analyses/session/good_run/good_run_passage.h"
#include "replay/analyses/session/good_run/section_search.h"

namespace stopline::replay {

class RankFocus;
class SessionEvents;

/// Runs comparisons on a worker thread, keeps the last report, and leads to its differences. AnalysisSystem
/// owns it.
class ReferenceComparison final : public QObject, public ComparisonApi {
  public:
    ReferenceComparison(Core& core, RecordSystem& record, SearchOperation& search, OriginCommands& origin,
                        GoodChain::SessionFactory sessions);

    [[nodiscard]] const compare::Options& options() const override { return m_options; }
    void setOptions(const compare::Options& options) override;
    [[nodiscard]] QString whyNot() const override;
    Status start() override;
    void cancel() override;
    [[nodiscard]] std::optional<int> percent() const override { return m_percent; }
    [[nodiscard]] const QString& error() const override { return m_error; }
    [[nodiscard]] const compare::Report* report() const override { return m_report ? &*m_report : nullptr; }
    [[nodiscard]] bool outdated() const override { return m_report && m_events != eventCount(); }
    Status goTo(std::size_t index) override;
    [[nodiscard]] std::optional<RankId> pausedRank() const override;
    [[nodiscard]] bool followedValue() const override { return m_followedValue; }
    [[nodiscard]] SectionApi& sections() override { return m_sections; }
    [[nodiscard]] GoodRunApi& goodRun() override { return m_goodPlaces; }
    [[nodiscard]] std::unique_ptr<GoodReplays> newGoodReplays() override;

  private:
    void launch();
    /// Ends the comparison under way, if there is one.
    void finish(std::optional<compare::Report> report, const QString& error);
    [[nodiscard]] std::uint64_t eventCount() const;
    /// Returns true if the live rank has failed, or is paused outside MPI, after as many calls as were
    /// compared.
    [[nodiscard]] bool standsInOwnCode(RankId rank) const;
    Status followStop(RankId rank);
    Status goToCall(const compare::CallSpot& call);
    Task<Destinations> findOnlyValue(compare::Difference difference);
    [[nodiscard]] GoodRun goodRunFor(const compare::Difference& difference) const;
    Status follow(const compare::Difference& difference, const compare::ValuePair& value);

    SessionEvents& m_signals;
    const RankTable& m_ranks;
    const RankFocus& m_focus;
    RecordSystem& m_record;
    SearchOperation& m_search;
    OriginCommands& m_origin;
    compare::Options m_options;
    std::optional<compare::Report> m_report;
    std::uint64_t m_events = 0; ///< The number of events that the report covers.
    QString m_error;
    bool m_followedValue = false;
    std::function<void()> m_afterSearch;
    GoodChain::SessionFactory m_sessions;
    GoodRunCompanion m_companion;
    GoodPlaces m_goodPlaces;
    GoodRunPassage m_passage{*this, m_goodPlaces.chain()};
    SectionSearch m_sections;
    // These describe the comparison under way.
    std::optional<int> m_percent;
    ComparisonWorker m_worker{*this};
};

} // namespace stopline::replay
