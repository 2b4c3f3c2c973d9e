#include "replay/debugger/session/search/operation/history_queries.h"

#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/protocol/past_start.h"
#include "replay/protocol/search_requests.h"

namespace stopline::replay {

PastNeed needOfQuery(const HistoryPast& history, RankId rank, const seek::Query& query) {
    const std::optional<seek::OriginRequest> origin = query.origin();
    if (origin && origin->sent.event != 0) {
        return {.rank = rank,
                .place = PastNeed::Place::Events,
                .firstEvent = origin->sent.event - 1, // the search goes back from the call
                .lastEvent = origin->sent.event + 1,
                .extent = PastNeed::Extent::Past};
    }
    if (query.mark.calls == 0 || query.mark.calls == UINT64_MAX) {
        return history.needAtPlace(rank, PastNeed::Extent::Past);
    }
    // The seeker recognises a stop of gdb, and the memory there, by the process that shows it.
    using Kind = seek::OriginRequest::Kind;
    const bool isOfShownProcess = query.mark.stops.size() > 0 ||
                                  (origin && (origin->kind == Kind::Origin || origin->kind >= Kind::Held));
    return {.rank = rank,
            .place = PastNeed::Place::Mark,
            .mark = {.calls = query.mark.calls, .hops = query.mark.hops},
            .extent = PastNeed::Extent::Past,
            .showsPlace = isOfShownProcess};
}

bool hasEarlierTime(const SearchOperation& search, RankId rank) {
    const std::optional<ReadySpan> span =
        search.history() != nullptr ? search.history()->spanOf(rank) : std::nullopt;
    return span && !span->startsRun;
}

Future<seek::Answer> askFromEarlier(const SearchOperation& search, RankId rank, const seek::Query& query) {
    PastNeed need = needOfQuery(*search.history(), rank, query);
    need.beforeSegment = search.history()->currentSpan(rank)->firstSegmentOf(rank);
    if (need.place == PastNeed::Place::Mark) {
        need.beforeSegment = std::min(need.beforeSegment, need.mark.calls);
    }
    return search.askWithin(need, query);
}

Task<seek::Answer> requireInWholeRun(const SearchOperation& search, RankId rank, seek::Query query) {
    seek::Answer answer = co_await search.ask(rank, query);
    while (answer.result.as<seek::PastStart>() && hasEarlierTime(search, rank)) {
        if (query.is<seek::LastHitRequest>()) { // no hit lies in the span, so only the time before it is left
            query.mark = seek::Mark{.calls = search.history()->currentSpan(rank)->firstSegmentOf(rank)};
        }
        answer = co_await askFromEarlier(search, rank, query);
    }
    if (!answer.error.empty()) {
        co_return failure(rankSentence(rank, answer.error));
    }
    co_return std::move(answer);
}

} // namespace stopline::replay
