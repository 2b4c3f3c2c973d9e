#include "replay/debugger/session/search/reverse/output_moments.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"

namespace stopline::replay {

OutputMoments::OutputMoments(Core& core, SearchOperation& search)
    : m_ranks(core.ranks), m_notices(core.notices), m_search(search) {
    connect(&core.events, &SessionEvents::outputAdded, this, &OutputMoments::add);
    connect(&core.events, &SessionEvents::outputCleared, this, [this] {
        m_lines.clear();
        m_unfinished.clear();
        m_dropped = m_bytes = 0;
    });
}

void OutputMoments::add(RankId rank, int stream, const QByteArray& bytes) {
    constexpr std::size_t kMostLines = 200'000;
    constexpr qsizetype kMostBytes = 32 << 20;
    constexpr qsizetype kLongestLine = 1 << 20;
    const RankProcess* live = rank.value() >= 0 ? m_ranks.live(rank) : nullptr;
    QByteArray& rest = m_unfinished[{rank, stream}];
    QByteArrayList parts = bytes.split('\n');
    const QByteArray last = parts.takeLast();
    for (const QByteArray& part : std::as_const(parts)) {
        m_lines.push_back({rank, stream, live != nullptr ? live->link()->status().event : EventIndex(0),
                           std::exchange(rest, {}).append(part).replace('\r', "")});
        m_bytes += m_lines.back().text.size();
    }
    rest.append(last).truncate(kLongestLine);
    for (; m_lines.size() > kMostLines || m_bytes > kMostBytes; ++m_dropped) {
        m_bytes -= m_lines.front().text.size();
        m_lines.pop_front();
    }
}

QVector<qint64> OutputMoments::find(const QVector<RankId>& ranks, const QString& text) const {
    QVector<qint64> found;
    const QByteArray wanted = text.toUtf8();
    for (std::size_t i = 0; i < m_lines.size(); ++i) {
        const bool isOfAnyRank = m_lines[i].rank.value() < 0 && m_ranks.restored();
        if (m_lines[i].text.contains(wanted) && (isOfAnyRank || ranks.contains(m_lines[i].rank))) {
            found << m_dropped + qint64(i);
        }
    }
    return found;
}

Coverage OutputMoments::coverage() const {
    Coverage coverage = Coverage::whole();
    if (m_dropped != 0) {
        coverage.addGap(Coverage::Limit::LostStart,
                        tr("the first %1 lines are no longer kept").arg(m_dropped));
    }
    if (m_ranks.restored()) {
        coverage.addGap(Coverage::Limit::LostStart, tr("a restored run lacks its earlier output"));
    }
    return coverage;
}

Status OutputMoments::goTo(qint64 number) {
    if (number < m_dropped || number - m_dropped >= std::ssize(m_lines)) {
        return Error{ErrorCode::Unavailable, tr("that line is unfinished or no longer kept")};
    }
    const auto index = std::size_t(number - m_dropped);
    const RankId rank = m_lines[index].rank;
    const Result<seek::OutputRequest> query = queryFor(index);
    if (!query) {
        return query.error();
    }
    return m_search.begin(Verb::GoToOutput, findStatement(index),
                          rank.value() >= 0 ? std::optional(rank) : std::nullopt);
}

Result<seek::OutputRequest> OutputMoments::queryFor(std::size_t index) const {
    const auto line = m_lines.begin() + std::ptrdiff_t(index);
    if (line->rank.value() < 0 && !m_ranks.restored()) {
        return Error{ErrorCode::Unavailable, tr("the launcher printed that line")};
    }
    const auto isEqual = [line](const Printed& one) {
        return one.rank == line->rank && one.stream == line->stream && one.text == line->text;
    };
    seek::OutputRequest query;
    query.text = line->text.toStdString();
    query.stream = line->stream;
    query.nearEvent = line->seenAt.value();
    query.occurrence = std::ranges::count_if(m_lines, isEqual) == 1
                           ? 0
                           : quint64(std::count_if(m_lines.begin(), line + 1, isEqual));
    if (query.occurrence != 0 && m_dropped != 0) {
        return Error{ErrorCode::Unavailable, tr("the oldest output is gone, so equal lines cannot be told "
                                                "apart; choose a line that is unique")};
    }
    return query;
}

Task<OutputMoments::Source> OutputMoments::sourceOf(std::size_t index) const {
    Source source{m_lines.at(index).rank, {}};
    source.query = co_await queryFor(index);
    if (source.rank.value() >= 0) {
        co_return source;
    }
    if (source.query.occurrence != 0) {
        co_return failure(
            tr("a flight recording cannot tell equal lines apart; choose a line that is unique"));
    }
    QVector<RankId> ranks;
    std::ranges::transform(m_ranks.loneRanks(), std::back_inserter(ranks), &LoneRank::rank);
    std::ranges::sort(ranks);
    for (const int stream : {1, 2}) {
        for (const RankId rank : std::as_const(ranks)) {
            source.rank = rank;
            source.query.stream = stream;
            const seek::Query query = source.query;
            const seek::Answer answer = co_await m_search.ask(rank, query);
            if (answer.error.empty()) {
                co_return source;
            }
        }
    }
    co_return failure(tr("no replay of the saved time of %1 prints that line").arg(rankListText(ranks)));
}

Task<Destinations> OutputMoments::findStatement(std::size_t index) {
    const Source source = co_await sourceOf(index);
    const RankId rank = source.rank;
    const seek::Query query = source.query;
    const seek::Answer answer = co_await m_search.require(rank, query);
    for (const std::string& doubt : answer.doubts.texts()) {
        m_notices.say(Severity::Warning,
                      tr("The place may not be exact: %1.").arg(rankSentence(rank, doubt)));
    }
    co_return Destinations{{rank, m_search.targetOf(answer.resultOf<seek::OutputRequest>(), StopWhy::Step)}};
}

} // namespace stopline::replay
