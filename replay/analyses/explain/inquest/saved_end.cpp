#include "replay/analyses/explain/inquest/saved_end.h"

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

} // namespace

Task<> replayEndOfHistory(Inquest& inquest) {
    HistoryApi* history = historyOfInquest(inquest);
    if (history == nullptr) {
        co_return Unit{};
    }
    inquest.isRestoringRanks = true;
    const auto restored = qScopeGuard([&inquest] { inquest.isRestoringRanks = false; });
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
    inquest.leaveUndecided(text);
    return true;
}

} // namespace stopline::replay
