#include "replay/debugger/session/search/values/visit_collector.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/gdb/effect_ban.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/language/source_expressions.h"
#include "replay/debugger/session/search/values/scans.h"
#include "replay/protocol/wire.h"

#include <QRegularExpression>

namespace stopline::replay {

namespace {

void addVisitAnswer(RankVisits& rank, const seek::Answer& answer) {
    if (answer.partial) {
        for (seek::Visit& visit :
             answer.result.as<std::vector<seek::Visit>>().value_or(std::vector<seek::Visit>())) {
            if (!rank.visits.empty() && rank.visits.back().number == visit.number) {
                rank.visits.back().value.text += visit.value.text;
            } else {
                rank.visits.push_back(std::move(visit));
            }
        }
    } else if (!answer.error.empty()) {
        rank.error = rankSentence(rank.rank, answer.error);
    } else {
        rank.summary = answer.result.as<seek::VisitSummary>();
        rank.doubts = answer.doubts.texts();
    }
}

} // namespace

Task<PastValues> VisitCollector::collect(const VisitQuery& query) const {
    PastValues values{query};
    const std::function<void()> ignore = [] {};
    co_await collectInto(values, ignore);
    co_return std::move(values);
}

Task<> VisitCollector::collectInto(PastValues& values, const std::function<void()>& changed) const {
    for (const RankId rank : values.query.ranks) {
        values.ranks.push_back({rank});
    }
    changed();
    std::vector<Task<>> searches;
    searches.reserve(values.ranks.size());
    for (RankVisits& visits : values.ranks) {
        searches.push_back(ask(values.query, visits, changed));
    }
    co_return co_await runAll(searches);
}

Task<> VisitCollector::ask(const VisitQuery& query, RankVisits& visits,
                           const std::function<void()>& changed) const {
    static const QRegularExpression kCounters(QStringLiteral(R"(\sfor\s+\w+\s*=.*)")); // of a section
    for (QString expression : QStringList{query.expression, query.condition} + query.further) {
        expression.remove(kCounters);
        if (visits.error = whyAssignsAt(query.file, expression); !visits.error.isEmpty()) {
            co_return Unit{};
        }
    }
    seek::Query question = questionFor(query, visits.rank);
    RankProcess* live = m_ranks.live(visits.rank);
    if (live != nullptr && !live->ended()) {
        const Result<Mark> mark = co_await m_search.markOf(live);
        if (!mark) {
            visits.error = mark.error().text;
            co_return Unit{};
        }
        question.mark = mark.value();
    }
    const SeekClient::Handler add = [&visits, changed](const seek::Answer& answer) {
        addVisitAnswer(visits, answer);
        changed();
    };
    const seek::Answer last = co_await m_search.ask(visits.rank, question, add);
    add(last);
    co_return Unit{};
}

seek::Query VisitCollector::questionFor(const VisitQuery& query, RankId rank) const {
    constexpr quint64 kMostVisits = 1'000'000;
    constexpr quint64 kLeastVisitsOfRank = 20'000;
    constexpr quint64 kListedInSummary = 20;
    const auto section = query.sections.find(rank);
    const auto sharers =
        quint64(m_ranks.alone() && section != query.sections.end() ? m_ranks.count() : query.ranks.size());
    const auto textOf = [](const QString& expression) {
        QString text = expression.trimmed();
        if (mi::EffectBan::isActive() && !text.isEmpty()) {
            text += mi::EffectBan::kMark;
        }
        return text.toStdString();
    };
    seek::VisitRequest request{{textOf(query.expression)}, toNative(query.file), query.line, query.untilTrue};
    std::ranges::transform(query.further, std::back_inserter(request.expressions), textOf);
    request.condition = textOf(query.condition);
    request.range = rangeOnHost(query.ranges.contains(rank) ? query.ranges.at(rank) : seek::ScanRange(),
                                m_ranks, rank, query.ranks);
    request.summarises = query.summarises;
    request.mostVisits =
        query.summarises ? kListedInSummary : std::max(kMostVisits / sharers, kLeastVisitsOfRank);
    if (section != query.sections.end()) {
        request.section = section->second;
    }
    return request;
}

} // namespace stopline::replay
