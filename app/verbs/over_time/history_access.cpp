#include "app/verbs/over_time/history_access.h"

#include "replay/debugger/session/api/saved_rank_api.h"

namespace stopline::app {

using namespace replay;

std::optional<HistoryFiles> openHistory(const Context& c) {
    const auto source = c.session.savedRanks() != nullptr ? c.session.savedRanks()->history() : std::nullopt;
    if (!source || source->hasTime()) {
        return std::nullopt;
    }
    const Result<StoredHistory> stored = StoredHistory::open(source->recording, source->started);
    return stored ? std::optional(HistoryFiles{.stored = stored.value()}) : std::nullopt;
}

Task<> provideRanks(Context&, JobSpan, QVector<RankId>) {
    co_return Unit{};
}

} // namespace stopline::app
