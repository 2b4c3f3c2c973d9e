#include "replay/session/search/visit_collector.h"

#include "gdbmi/agent/protocol/wire.h"
#include "gdbmi/base/native/native_text.h"
#include "replay/job/countdown.h"
#include "replay/job/rank_table.h"

namespace stopline::replay {

namespace {

void addVisitAnswer(RankVisits& rank, const seek::Answer& answer) {
    if (answer.partial) {
        for (seek::Visit& visit :
             wire::decode<std::vector<seek::Visit>>(answer.data).value_or(std::vector<seek::Visit>())) {
            if (!rank.visits.empty() && rank.visits.back().number == visit.number) {
                rank.visits.back().value.text += visit.value.text;
            } else {
                rank.visits.push_back(std::move(visit));
            }
        }
    } else if (!answer.error.empty()) {
        rank.error = rankSentence(rank.rank, answer.error);
    } else {
        rank.summary = wire::decode<seek::VisitSummary>(answer.data);
        rank.doubts = answer.doubts;
    }
}

} // namespace

void VisitCollector::collect(const VisitQuery& query, std::function<void()> changed,
                             const std::function<void()>& done) {
    m_values = {query};
    m_changed = std::move(changed);
    for (const RankId rank : query.ranks) {
        m_values.ranks.push_back({rank});
    }
    m_changed();
    const Countdown answered(m_search.whileSearching(done));
    for (std::size_t index = 0; index < m_values.ranks.size(); ++index) {
        answered.begin();
        RankProcess* live = m_ranks.live(m_values.ranks[index].rank);
        if (live == nullptr || live->ended()) {
            ask(index, {}, answered);
            continue;
        }
        m_search.markOf(live,
                        m_search.whileSearching([this, index, answered](const Result<seek::Mark>& mark) {
                            if (mark) {
                                ask(index, mark.value(), answered);
                            } else {
                                m_values.ranks[index].error = mark.error().text;
                                answered();
                            }
                        }));
    }
    answered();
}

void VisitCollector::ask(std::size_t index, const seek::Mark& mark, const std::function<void()>& done) {
    constexpr quint64 kMostVisits = 1'000'000;
    constexpr quint64 kLeastVisitsOfRank = 20'000;
    const VisitQuery& query = m_values.query;
    const RankId rank = m_values.ranks[index].rank;
    const RankProcess* live = m_ranks.live(rank);
    const auto sharesHost = [&](RankId other) {
        return live != nullptr && m_ranks.live(other) != nullptr &&
               m_ranks.live(other)->view().host == live->view().host;
    };
    const auto section = query.sections.find(rank);
    const auto sharers =
        quint64(m_ranks.alone() && section != query.sections.end() ? m_ranks.count() : query.ranks.size());
    seek::Query question{seek::Query::Kind::Visits, {}, mark};
    question.text = wire::encode(seek::VisitRequest{
        query.expression.toStdString(), toNative(query.file), query.line, query.untilTrue,
        live != nullptr && live->ended(), int(std::ranges::count_if(query.ranks, sharesHost)),
        std::max(kMostVisits / sharers, kLeastVisitsOfRank),
        section != query.sections.end() ? section->second : seek::SectionRequest()});
    m_search.ask(rank, question, [this, index, done](const seek::Answer& answer) {
        addVisitAnswer(m_values.ranks[index], answer);
        m_changed();
        if (!answer.partial) {
            done();
        }
    });
}

} // namespace stopline::replay
