#include "app/dispatch/saved_rank_wait.h"

#include "replay/debugger/session/api/saved_rank_api.h"

#include <algorithm>
#include <optional>

namespace stopline::app {

using replay::SessionEvents;

Task<> restoreIfSaved(Context& c, RankId rank) {
    const SessionEvents* events = c.session.events();
    replay::SavedRankApi* saved = c.session.savedRanks();
    if (saved == nullptr || !saved->canRestore(rank)) {
        co_return Unit{};
    }
    std::optional<Status> outcome;
    const QObject scope;
    QObject::connect(
        events, &SessionEvents::operationFinished, &scope,
        [&outcome](bool ok, const QString& text) { outcome = ok ? Status(Unit{}) : Status(failure(text)); });
    QObject::connect(events, &SessionEvents::operationChanged, &scope,
                     [&c] { c.progress(c.session.control().operation()); });
    const Status begun = saved->restore(rank);
    co_await begun;
    c.onCancel([&c] { c.session.control().cancel(); });
    co_await c.until([&] { return outcome.has_value(); });
    c.onCancel(nullptr);
    co_return *outcome;
}

Task<> restoreRankOfExpression(Context& c) {
    const std::vector<Argument>& arguments = c.line.command->arguments;
    QString text = u' ' + c.line.rest;
    const QString named = takeRankSuffix(text);
    if (named.isEmpty() || std::ranges::count(arguments, arg::Expression, &Argument::kind) == 0) {
        co_return Unit{};
    }
    const Result<RankId> rank = readRank(c.session, named);
    if (rank) {
        co_await restoreIfSaved(c, rank.value());
    }
    co_return Unit{};
}

} // namespace stopline::app
