// Restores the saved ranks that commands select, and the spans of a long history that they need.
#pragma once

#include "app/dispatch/context.h"
#include "replay/debugger/session/api/history_api.h"

namespace stopline::app {

/// Does nothing unless the rank is saved in a flight recording, and not restored.
Task<> restoreIfSaved(Context& c, RankId rank);
/// Does the same for the rank of "print x rank 3" and the like.
Task<> restoreRankOfExpression(Context& c);
/// Does the same for the rank that the command has selected. Only `show` waits for a joint replay.
Task<> restoreSelectedRank(Context& c);

/// It is null unless a long history is open.
[[nodiscard]] replay::HistoryApi* historyOf(const Context& c);
/// Awaits a task of HistoryApi, with its progress. The user can cancel it, so it has no time limit.
Task<> awaitHistory(Context& c, Task<> operation);

// Without a long history, these do nothing. See HistoryApi.
Task<> provideSpan(Context& c, replay::SpanRequest request);
Task<> providePast(Context& c, RankId rank);
/// For a question, which gets as much of the run as a short wait gives.
Task<> provideWidePast(Context& c, QVector<RankId> ranks);

} // namespace stopline::app
