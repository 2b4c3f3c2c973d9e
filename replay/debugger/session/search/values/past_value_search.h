#pragma once

#include "replay/debugger/session/api/past_values_api.h"
#include "replay/debugger/session/search/values/last_value_finder.h"
#include "replay/debugger/session/search/values/scans.h"
#include "replay/debugger/session/search/values/visit_collector.h"

namespace stopline::replay {

/// Asks the seekers of several ranks for the values at the visits of a line, and keeps the answers.
/// SearchSystem owns it.
class PastValueSearch final : public QObject, public PastValuesApi {
  public:
    PastValueSearch(Core& core, RecordSystem& record, StopSystem& stops, SearchOperation& search);

    Status start(const VisitQuery& query) override;
    Status scan(const VisitQuery& query) override;
    [[nodiscard]] const Status& result() const override { return m_result; }
    void adopt(PastValues rows) override;
    [[nodiscard]] Scans& scans() override { return m_scans; }
    Status goTo(RankId rank, std::size_t index) override;
    [[nodiscard]] const PastValues& values() const override { return m_values; }
    [[nodiscard]] bool searching() const override { return m_searching || m_scan.active(); }
    [[nodiscard]] LastValueApi& lastValues() override { return m_lastValues; }
    Status goToLines(const std::map<RankId, LineDestination>& destinations) override;
    Status goToSpots(const std::map<RankId, seek::Spot>& places) override;

  private:
    Task<> collect(VisitQuery query);
    Task<Destinations> searchAll(VisitQuery query);
    [[nodiscard]] const RankVisits* causallyFirst() const;
    [[nodiscard]] Destinations targetsOfSpots(const std::map<RankId, seek::Spot>& places) const;
    [[nodiscard]] Destinations targetsOfVisit(const RankVisits& own, std::size_t index) const;
    Task<Destinations> findLines(std::map<RankId, LineDestination> destinations);
    Task<> findLine(RankId rank, LineDestination destination, Target& target);

    SessionEvents& m_signals;
    const CurrentRecording& m_recording;
    SearchOperation& m_search;
    LastValueFinder m_lastValues;
    VisitCollector m_collector;
    Scans m_scans;
    PastValues m_values;
    QString m_historyOfValues; ///< They were read from the history of this recording.
    Status m_result = Unit{};
    bool m_searching = false;
    std::optional<std::pair<RankId, std::size_t>> m_destination;
    TaskGroup m_scan;
};

} // namespace stopline::replay
