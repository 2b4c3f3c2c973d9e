#include "replay/debugger/session/search/operation/trials.h"

#include "replay/protocol/search_requests.h"

namespace stopline::replay {

Task<experiment::Trial> runTrial(const SearchOperation& search, RankId rank,
                                 const experiment::Request& request) {
    const seek::Query query = request;
    const seek::Answer answer = co_await search.ask(rank, query);
    co_return answer.result.as<experiment::Trial>().value_or(experiment::Trial());
}

} // namespace stopline::replay
