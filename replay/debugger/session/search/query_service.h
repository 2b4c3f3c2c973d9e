#pragma once

#include "replay/debugger/session/api/query_api.h"
#include "replay/debugger/session/search/search_system.h"

namespace stopline::replay {

/// Implements QueryApi with the searches of SearchSystem. Debugger owns it.
class QueryService final : public QueryApi {
  public:
    QueryService(Core& core, RecordSystem& record, StopSystem& stops, SearchSystem& searches);

    Status hold(Task<> task) override;
    void setProgress(const QString& text) override;
    void abortSearch(const QString& problem) override { m_search.abort(problem); }

    Task<Followed> follow(OriginChain chain, OriginChoice choice) override;
    Task<OriginChain> findInput(Followed followed) override;
    Task<inputs::Source> originalOf(inputs::Source source) override;
    Task<> findNans() override;
    [[nodiscard]] const NanList& nans() const override { return m_nans.list(); }
    [[nodiscard]] const OutputLog& output() const override { return m_searches.output(); }
    Task<Writer> writerOfLine(QString file, qsizetype number, QString text) override;
    Task<experiment::Trial> test(RankId rank, experiment::Request request) override;

    Task<Mark> presentMark(RankId rank) override;
    [[nodiscard]] Target targetOf(const seek::Spot& spot) const override {
        return m_search.targetOf(spot, StopWhy::Step);
    }
    Status goTo(RankId rank, const Target& target) override;
    Task<QJsonValue> callHelper(RankId rank, FrameId frame, const char* name, QJsonArray arguments) override;

  private:
    Task<> endDetour(RankId rank);
    Task<seek::Answer> send(RankId rank, seek::Query query) override;

    const RankTable& m_ranks;
    VariableInspector& m_inspector;
    SearchSystem& m_searches;
    SearchOperation& m_search;
    NanScan m_nans;
};

} // namespace stopline::replay
