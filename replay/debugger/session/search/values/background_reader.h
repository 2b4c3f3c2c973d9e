#pragma once

#include "replay/debugger/session/reading/call_notes.h"
#include "replay/debugger/session/search/good_run/good_places.h"

#include <QDateTime>

namespace stopline::replay {

/// It has its own replay of the good run, so that it disturbs no command.
class BackgroundReader final : public RunReader {
  public:
    BackgroundReader(const RankTable& ranks, SearchOperation& search, const ComparisonApi& comparison,
                     GoodChain::SessionFactory sessions)
        : m_ranks(ranks), m_search(search), m_comparison(comparison), m_sessions(std::move(sessions)) {}

    Task<CallNotes> readCall(CallQuestion question) override;
    [[nodiscard]] bool hasGoodRun() const override;
    Task<CallNotes> compareCall() override;
    Task<FileVisits> countLines(QString file, QString source, QVector<RankId> ranks,
                                std::map<RankId, seek::ScanRange> ranges) override;
    Task<std::shared_ptr<const Implementations>> visitGoodRun(RankId rank) override;

  private:
    /// The answer's error ends the task.
    Task<seek::Answer> ask(RankId rank, seek::Query query) const;
    Task<seek::Answer> countIn(RankId rank, seek::CountRequest request) const;
    /// A reader keeps the priority of its first use.
    Task<seek::Spot> findGoodPlace(RankId rank, bool inBackground);

    const RankTable& m_ranks;
    SearchOperation& m_search;
    const ComparisonApi& m_comparison;
    GoodChain::SessionFactory m_sessions;
    std::optional<GoodPlaces> m_good;
    std::tuple<QString, QDateTime, RankId> m_replayed{{}, {}, RankId(0)}; ///< by `m_good`
    // Of the last readCall().
    CallQuestion m_question;
    seek::CallReading m_reading;
    CallNotes m_notes;
};

} // namespace stopline::replay
