#pragma once

#include "replay/analyses/comparison/sections/section_comparison.h"
#include "replay/analyses/session/api/section_api.h"
#include "replay/analyses/session/good_run/comparison_worker.h"
#include "replay/analyses/session/good_run/good_visits.h"
#include "replay/debugger/session/search/values/visit_collector.h"

namespace stopline::replay {

class OriginCommands;

/// Lets a worker thread compare a section, answers its questions from both runs, and leads to the difference.
/// ReferenceComparison owns it.
class SectionSearch final : public QObject, public SectionApi {
  public:
    /// `options` are those of ComparisonApi.
    SectionSearch(Core& core, RecordSystem& record, SearchOperation& search, OriginCommands& origin,
                  const compare::Options& options, GoodChain::SessionFactory sessions);

    Status start(const compare::SectionQuery& query) override;
    Status follow(std::size_t element) override;
    [[nodiscard]] const compare::SectionQuery& query() const override { return m_query; }
    [[nodiscard]] bool comparing() const override { return m_stage == Stage::Comparing; }
    [[nodiscard]] const compare::SectionReport* report() const override {
        return m_report ? &*m_report : nullptr;
    }
    [[nodiscard]] const QString& error() const override { return m_error; }
    [[nodiscard]] bool followedValue() const override { return m_followedValue; }

  private:
    enum class Stage : std::uint8_t { Idle, Comparing, Moving };
    using Jobs = std::shared_ptr<std::vector<compare::VisitJob>>;
    using Ask = std::function<Task<>(Jobs)>;

    Task<Destinations> search(compare::SectionQuery query);
    Future<Result<compare::SectionReport>> launch(const compare::SectionQuery& query);
    /// These two run on the main thread, while the worker waits.
    Task<> askBadRun(Jobs jobs);
    Task<> askGoodRun(QString recording, Jobs jobs);
    [[nodiscard]] VisitQuery visitQueryOf(const Jobs& jobs, int line) const;
    void onFinished(bool ok);
    [[nodiscard]] Target targetOf(const seek::Visit& visit) const;

    SessionEvents& m_signals;
    const RankTable& m_ranks;
    RecordSystem& m_record;
    SearchOperation& m_search;
    OriginCommands& m_origin;
    const compare::Options& m_options;
    compare::SectionQuery m_query;
    std::optional<compare::SectionReport> m_report;
    QString m_error;
    Stage m_stage = Stage::Idle;
    bool m_followedValue = false;
    VisitCollector m_bad;
    GoodVisits m_good;
    TaskGroup m_questions; ///< The questions of the worker.
    ComparisonWorker m_worker{*this};
};

} // namespace stopline::replay
