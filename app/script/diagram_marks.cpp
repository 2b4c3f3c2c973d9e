#include "app/script/diagram_marks.h"

#include "app/script/rank_icon.h"
#include "app/script/text.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/debugger/session/api/history_api.h"
#include "replay/debugger/session/api/saved_rank_api.h"

namespace stopline::app {

using namespace replay;

namespace {

viewer::StopMark markOf(StopWhy why) {
    switch (why) {
    case StopWhy::None:
        return viewer::StopMark::None;
    case StopWhy::Paused:
    case StopWhy::Start:
        return viewer::StopMark::Pause;
    case StopWhy::Breakpoint:
    case StopWhy::Watchpoint:
        return viewer::StopMark::Breakpoint;
    case StopWhy::Step:
        return viewer::StopMark::Step;
    case StopWhy::Signal:
        return viewer::StopMark::Signal;
    case StopWhy::Stopline:
    case StopWhy::RolledBack:
    case StopWhy::Forwarded:
        return viewer::StopMark::Stopline;
    case StopWhy::Abort:
    case StopWhy::MpiError:
    case StopWhy::ExitNoFinalize:
    case StopWhy::Departure:
        return viewer::StopMark::Error;
    }
    return viewer::StopMark::None;
}

} // namespace

std::vector<viewer::RowState>
diagramRows(Uses<RankApi, RecordingApi, UndoApi, CheckpointApi, FindingApi> session) {
    const auto& stops = session.history().stops();
    const HistoryApi* history = session.savedRanks() != nullptr ? session.savedRanks()->history() : nullptr;
    std::map<RankId, std::vector<EventIndex>> checkpoints = session.checkpoints().checkpointEventsByRank();
    const Finding* const deadlock = session.findings().deadlock();
    std::vector<viewer::RowState> rows;
    rows.reserve(std::size_t(session.ranks().rankCount()));
    for (int i = 0; i < session.ranks().rankCount(); ++i) {
        const RankView view = withDeadlock(session.ranks().rank(RankId{i}), deadlock);
        viewer::RowState row;
        row.place = view.place;
        row.mark = view.phase == RankPhase::Stopped ? markOf(view.why) : viewer::StopMark::None;
        row.running = view.phase == RankPhase::Running || view.phase == RankPhase::Holding ||
                      view.phase == RankPhase::Starting;
        row.ended = view.phase == RankPhase::Exited || view.phase == RankPhase::Failed ||
                    view.phase == RankPhase::Lost;
        row.betweenTries = isBetweenTries(session.recording().timeline(), view);
        row.icon = rankIcon(view);
        row.label = view.location.function.isEmpty() ? view.callName : shortFunction(view.location.function);
        if (const std::optional<Place> logEnd = session.checkpoints().logEnd(RankId{i})) {
            row.checkpoints = std::move(checkpoints[RankId{i}]);
            row.logEnd = *logEnd;
        }
        if (history != nullptr && i == 0) {
            std::ranges::transform(history->sets(), std::back_inserter(row.sets), &SetPlace::event);
        }
        if (history != nullptr && RankId{i} == session.ranks().shownRank()) {
            for (const ReadySpan& span : history->readySpans(RankId{i})) {
                row.ready.emplace_back(span.first, span.last);
            }
        }
        if (stops.size() >= 2) {
            const Cut& before = stops.at(stops.size() - 2).places;
            if (static_cast<std::size_t>(i) < before.size()) {
                row.freshFrom = before[static_cast<std::size_t>(i)].event;
            }
        }
        rows.push_back(std::move(row));
    }
    return rows;
}

std::vector<viewer::StopPost> diagramStops(Uses<UndoApi> session) {
    std::vector<viewer::StopPost> posts;
    for (const StopSummary& stop : session.history().stops()) {
        viewer::StopPost post;
        post.number = stop.number;
        post.places = stop.places;
        for (const StopWhy why : stop.why) {
            post.marks.push_back(markOf(why));
        }
        posts.push_back(std::move(post));
    }
    return posts;
}

std::vector<viewer::RaceMark> diagramRaces(Uses<RaceApi> session) {
    std::vector<viewer::RaceMark> marks;
    for (const Race& race : session.races().foundRaces()) {
        marks.push_back({race.call, race.done, race.alternatives});
    }
    return marks;
}

std::vector<viewer::ChainLink> diagramChain(Uses<OriginApi> session) {
    std::vector<viewer::ChainLink> drawn;
    for (const OriginLink& link : session.origin().chain().links) {
        if (link.target) { // only the last link can lack a place
            drawn.push_back(
                {link.rank, link.event, QStringLiteral("%1: %2").arg(lineText(link.location), link.value)});
        }
    }
    for (std::size_t i = 1; i + 1 < drawn.size(); ++i) {
        if (qsizetype(i) != session.origin().current()) { // more labels would hide the messages
            drawn[i].label.clear();
        }
    }
    return drawn;
}

} // namespace stopline::app
