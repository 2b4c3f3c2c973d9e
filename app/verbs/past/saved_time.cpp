#include "app/verbs/past/saved_time.h"

#include "app/dispatch/saved_rank_wait.h"
#include "app/verbs/past/assigning_lines.h"
#include "replay/debugger/job/stored/save_list.h"
#include "replay/debugger/session/api/saved_rank_api.h"
#include "replay/debugger/session/steps/time_steps.h"
#include "replay/model/describe/words.h"

#include <algorithm>
#include <chrono>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

std::optional<LoneRank> restoredEventsOf(const Context& c, RankId rank) {
    const SavedRankApi* saved = c.session.savedRanks();
    return saved != nullptr && !saved->canRestore(rank) ? saved->savedEvents(rank) : std::nullopt;
}

} // namespace

void keepToSavedTime(Context& c, RankId subject, std::vector<std::optional<Place>>& places) {
    if (historyOf(c) != nullptr) {
        return;
    }
    const auto isUnsaved = [&](RankId rank) {
        const std::optional<LoneRank> saved = restoredEventsOf(c, rank);
        const std::optional<Place>& place = places.at(std::size_t(rank.value()));
        return saved && place && (place->event < saved->first || place->event > saved->last);
    };
    if (isUnsaved(subject)) {
        printSavedTime(c, subject);
        return;
    }
    QVector<RankId> staying;
    for (int i = 0; i < std::ssize(places); ++i) {
        if (isUnsaved(RankId(i))) {
            places[std::size_t(i)].reset();
            staying << RankId(i);
        }
    }
    if (!staying.isEmpty()) {
        c.print(
            u"note: the move leaves out %1, whose saved time lacks that step"_s.arg(rankListText(staying)));
    }
}

void printSavedTime(Context& c, RankId rank) {
    const std::optional<LoneRank> saved = restoredEventsOf(c, rank);
    if (!saved) {
        return;
    }
    const Timeline& timeline = c.session.recording().timeline();
    const StepLoop* loop = c.session.timeSteps().chosen(rank);
    QStringList parts{u"events %1 to %2"_s.arg(saved->first.value()).arg(saved->last.value())};
    if (loop != nullptr) {
        parts << u"time steps %1 to %2"_s.arg(loop->first()).arg(loop->last());
    }
    parts << savedSecondsText(timeline, *saved);
    parts.removeAll(QString());
    const bool isWholeRun = historyOf(c) != nullptr && !historyOf(c)->isPart();
    c.print((isWholeRun ? u"note: the replayed time of rank %1 is %2; a move or `steps` reaches any other"_s
                        : u"note: the saved time of rank %1 is %2"_s)
                .arg(rankText(rank), parts.join(u", ")));
}

Task<> printSavedTimeOfChain(Context& c, QString expression) {
    constexpr std::chrono::milliseconds kPatience{10'000};
    const QVector<OriginLink> links = c.session.origin().chain().links;
    if (links.isEmpty() || links.last().kind != seek::Link::Kind::Unknown) {
        co_return Unit{};
    }
    const RankId rank = links.last().rank;
    const std::optional<LoneRank> saved = restoredEventsOf(c, rank);
    if (!saved || historyOf(c) != nullptr) { // a chain has gone through the whole history
        co_return Unit{};
    }
    constexpr EventIndex kEndOfInit{2};
    if (links.size() == 2 && saved->first > kEndOfInit) {
        co_await printAssigningLines(c, rank, expression);
    }
    TimeSteps& steps = c.session.timeSteps();
    steps.update(rank);
    c.wakeOn(&steps, &TimeSteps::changed);
    co_await c.untilAtMost([&] { return !steps.busy(rank); }, kPatience);
    printSavedTime(c, rank);
    co_return Unit{};
}

} // namespace stopline::app
