#include "app/dispatch/saved_rank_wait.h"

#include "app/dispatch/rank_lists.h"
#include "replay/debugger/job/stored/saved_ranks.h"
#include "replay/debugger/session/api/saved_rank_api.h"

#include <algorithm>
#include <optional>

namespace stopline::app {

using replay::PastNeed;
using replay::SessionEvents;

Task<> restoreIfSaved(Context& c, RankId rank) {
    const SessionEvents* events = c.session.events();
    replay::SavedRankApi* saved = c.session.savedRanks();
    if (saved == nullptr || !saved->canRestore(rank)) {
        co_return Unit{};
    }
    if (replay::HistoryApi* history = historyOf(c)) {
        const QVector<RankId> ranks(1, rank);
        co_return co_await awaitHistory(c, history->providePast(ranks, PastNeed::Extent::Moment));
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

namespace {

/// A large focus does not fit, so only its shown rank is restored.
Task<> restoreFocus(Context& c) {
    QVector<RankId> ranks = focusRanks(c.session);
    if (std::size_t(ranks.size()) > replay::RestoredRanks::kMostAtOnce) {
        ranks = {c.session.ranks().shownRank()};
    }
    ranks.removeIf([&c](RankId rank) { return !c.session.savedRanks()->canRestore(rank); });
    if (ranks.isEmpty()) {
        co_return Unit{};
    }
    const bool lacksShownRank = ranks.contains(c.session.ranks().shownRank());
    const Status restored =
        co_await attempt(awaitHistory(c, historyOf(c)->providePast(ranks, PastNeed::Extent::Moment)));
    if (restored || lacksShownRank) {
        co_return restored;
    }
    // In an unfinished recording, the events of some ranks end earlier. The shown rank can answer without
    // them.
    const ErrorCode code = restored.error().code;
    co_return code == ErrorCode::Cancelled || code == ErrorCode::TimedOut ? restored : Status(Unit{});
}

} // namespace

Task<> restoreRankOfExpression(Context& c) {
    const std::vector<Argument>& arguments = c.line.command->arguments;
    QString text = u' ' + c.line.rest;
    const QString named = takeRankSuffix(text);
    const bool hasExpression = std::ranges::count(arguments, arg::Expression, &Argument::kind) != 0;
    if (historyOf(c) != nullptr) {
        const auto isAmong = [&c](QStringView names) { return names.split(u' ').contains(c.line.name); };
        if (isAmong(u"values when")) { // they can read the sets in place
            co_return Unit{};
        }
        if (named.isEmpty() && (hasExpression || isAmong(u"locals stack frame up down threads thread"))) {
            co_return co_await restoreFocus(c);
        }
    }
    if (named.isEmpty() || !hasExpression) {
        co_return Unit{};
    }
    const Result<RankId> rank = readRank(c.session, named);
    if (rank) {
        co_await restoreIfSaved(c, rank.value());
    }
    co_return Unit{};
}

Task<> restoreSelectedRank(Context& c) {
    const RankId shown = c.session.ranks().shownRank();
    const replay::HistoryApi* history = historyOf(c);
    // Opening a recording of another user restores no rank, so that a script can read it without consent.
    const bool isAtHand = history == nullptr || (c.session.ranks().jobExists() && history->isReady(shown));
    if (!isAtHand && c.line.name != u"show") {
        co_return Unit{};
    }
    co_return co_await restoreIfSaved(c, shown);
}

replay::HistoryApi* historyOf(const Context& c) {
    const replay::SavedRankApi* saved = c.session.savedRanks();
    return saved != nullptr ? saved->history() : nullptr;
}

Task<> awaitHistory(Context& c, Task<> operation) {
    const QObject scope;
    QObject::connect(c.session.events(), &SessionEvents::operationChanged, &scope,
                     [&c] { c.progress(c.session.control().operation()); });
    std::optional<Status> outcome;
    TaskGroup group;
    c.start(group, std::move(operation), outcome);
    c.onCancel([&c] { c.session.control().cancel(); });
    const bool isOver = co_await c.untilAtMost([&] { return outcome.has_value(); }, c.line.within);
    c.onCancel(nullptr);
    co_return isOver ? outcome.value() : Status(c.timedOut());
}

Task<> provideSpan(Context& c, replay::SpanRequest request) {
    if (replay::HistoryApi* history = historyOf(c)) {
        co_await awaitHistory(c, history->provide(request));
    }
    co_return Unit{};
}

Task<> providePast(Context& c, RankId rank) {
    if (replay::HistoryApi* history = historyOf(c)) {
        const QVector<RankId> ranks(1, rank);
        co_await awaitHistory(c, history->providePast(ranks, PastNeed::Extent::Past));
    }
    co_return Unit{};
}

Task<> provideWidePast(Context& c, QVector<RankId> ranks) {
    if (replay::HistoryApi* history = historyOf(c)) {
        co_await awaitHistory(c, history->providePast(ranks, PastNeed::Extent::Wide));
    }
    co_return Unit{};
}

} // namespace stopline::app
