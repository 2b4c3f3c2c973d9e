#include "replay/analyses/explain/inquest/saved_end.h"

#include "replay/analyses/explain/inquest/logged_growth.h"
#include "replay/debugger/job/history/span_choice.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/session/api/history_api.h"
#include "replay/debugger/session/api/saved_rank_api.h"
#include "replay/model/describe/words.h"
#include "replay/model/timeline/waits/rank_end.h"

#include <QScopeGuard>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

HistoryApi* historyOfInquest(const Inquest& inquest) {
    return inquest.session.savedRanks != nullptr ? inquest.session.savedRanks->history() : nullptr;
}

/// Gives the ranks a span with the whole of a blow-up, if that begins before the time which a short wait
/// gives. The result tells whether it has.
Task<bool> replayLongGrowth(Inquest& inquest, HistoryApi& history) {
    const std::int64_t endNs = history.stored().endNs();
    const std::int64_t nearNs = endNs - lookBackNs(history.stored());
    if (history.isPart() || nearNs <= history.stored().index.completeSets().front().timeNs) {
        co_return false;
    }
    inquest.setActivity(u"reading the logged reductions"_s);
    const Result<std::optional<std::int64_t>> start = co_await attempt(startOfLoggedGrowth(history));
    if (!start || !start.value()) {
        co_return false; // A replay reports a damaged log.
    }
    // A growth in a few cells shows in a reduction only later, so the span reaches further back.
    const std::int64_t startNs = *start.value();
    const SpanRequest growth{.fromNs = std::max<std::int64_t>(startNs - (endNs - startNs) / 2, 0)};
    if (growth.fromNs >= nearNs) {
        co_return false;
    }
    const Status provided = co_await attempt(history.provide(growth));
    if (!provided && provided.error().code == ErrorCode::Cancelled) {
        co_return provided.error();
    }
    if (!provided) {
        inquest.note(u"A logged reduction blows up from %1 on, but that time was not searched: %2"_s.arg(
            jobTimeText(startNs), provided.error().text));
    }
    co_return provided.ok();
}

} // namespace

Task<> replayEndOfHistory(Inquest& inquest) {
    HistoryApi* history = historyOfInquest(inquest);
    if (history == nullptr) {
        co_return Unit{};
    }
    inquest.isRestoringRanks = true;
    const auto restored = qScopeGuard([&inquest] { inquest.isRestoringRanks = false; });
    const bool hasGrowth = co_await replayLongGrowth(inquest, *history);
    if (hasGrowth) {
        co_return Unit{};
    }
    const QVector<RankId> all;
    co_return co_await history->providePast(all, PastNeed::Extent::Wide);
}

bool refuseEarlyEnd(Inquest& inquest) {
    const SavedRankApi* saved = inquest.session.savedRanks;
    if (saved == nullptr || !inquest.ending.failed || !inquest.request.output.isEmpty()) {
        return false;
    }
    const HistoryApi* history = historyOfInquest(inquest);
    const RankId failed = inquest.ending.failed->rank;
    // A rank that the file lacks is judged by one that it has.
    const RankId rank = saved->savedEvents(failed) ? failed : inquest.session.ranks.shownRank();
    const std::optional<LoneRank> events = saved->savedEvents(rank);
    const std::optional<ReadySpan> span = history != nullptr ? history->spanOf(rank) : std::nullopt;
    const std::uint64_t lastOfRun = inquest.timeline().lastEvent(rank).value();
    constexpr std::uint64_t kEventsOfLastCall = 3; // the log lacks the call that fails
    const bool endsEarly =
        span ? !span->reachesEnd
             : events && rank == failed && events->last.value() + kEventsOfLastCall < lastOfRun;
    if (!endsEarly) {
        return false;
    }
    const bool isPart = history != nullptr && history->isPart();
    QString text = u"the failure lies after %1, which ends at event %2 of the %3 events of rank %4"_s.arg(
        isPart ? u"this part"_s : u"the saved time"_s, QString::number(events.value().last.value()),
        QString::number(lastOfRun), rankText(rank));
    if (isPart) {
        text += u". Explain %1, which has the whole run"_s.arg(printable(history->recording()));
    }
    inquest.setSymptom(inquest.ending.kind, inquest.ending.text);
    inquest.ending = {};
    inquest.findings.clear();
    inquest.note(text);
    return true;
}

} // namespace stopline::replay
