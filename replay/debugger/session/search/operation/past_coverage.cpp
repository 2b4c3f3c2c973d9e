#include "replay/debugger/session/search/operation/past_coverage.h"

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/job/stored/saved_ranks.h"
#include "replay/debugger/session/record/current_recording.h"

#include <algorithm>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

QString whyRankIsAbsent(const RestoredRanks* saved, RankId rank) {
    if (saved == nullptr) {
        return u"there is no process to replay"_s;
    }
    return saved->eventsOf(rank) || saved->hasHistory()
               ? u"the saved rank is not restored; select it and ask again"_s
               : u"the rank was not saved"_s;
}

} // namespace

Coverage coverageOfHistory(const RankTable& table, const CurrentRecording& recording,
                           const std::map<RankId, seek::ScanRange>& ranges) {
    using Limit = Coverage::Limit;
    constexpr std::uint64_t kEndOfInit = 2;
    const RestoredRanks* saved = RestoredRanks::of(recording.execution().spec);
    const Timeline& timeline = recording.timeline();
    Coverage coverage;
    for (const auto& [rank, range] : ranges) {
        const RankProcess* live = table.live(rank);
        if (live == nullptr || live->link() == nullptr) {
            coverage.addGap(Limit::AbsentRank, whyRankIsAbsent(saved, rank), {rank});
            continue;
        }
        const auto& checkpoints = live->link()->rewindState().checkpoints;
        if (checkpoints.empty()) {
            coverage.addGap(Limit::MissingData, u"there is no checkpoint to replay from"_s, {rank});
            continue;
        }
        coverage.addRank(rank);
        const std::uint64_t first =
            std::ranges::min_element(checkpoints, {}, &trace::CheckpointInfo::event)->event;
        if (first > std::max(kEndOfInit, range.from.after)) {
            coverage.addGap(
                Limit::LostStart,
                saved != nullptr && saved->hasHistory()
                    ? u"the earlier time of the history is not replayed; go there, or name its steps"_s
                    : u"the start of the history is lost; a larger --log-size or --last keeps more"_s,
                {rank});
        } else if (first != 0 && range.from.before == 0) {
            coverage.addGap(Limit::BeforeInit, u"the history begins at MPI_Init"_s, {rank});
        }
        std::uint64_t last = rank.value() < timeline.rankCount() ? timeline.lastEvent(rank).value() : 0;
        last = range.to.before != 0 ? std::min(last, range.to.before) : last;
        const std::optional<LoneRank> events = saved != nullptr ? saved->eventsOf(rank) : std::nullopt;
        // The call in which a rank was saved can still end.
        if (events && last > 0 && events->last.value() < last - 1) {
            last = events->last.value();
            coverage.addGap(Limit::LostEnd, u"the run went on after the saved time"_s, {rank});
        }
        if (ranges.size() == 1 && std::max(first, range.from.after) < last) {
            coverage.setRange(u"events %1 to %2"_s.arg(std::max(first, range.from.after)).arg(last));
        }
    }
    return coverage;
}

Coverage coverageOfHistory(const RankTable& table, const CurrentRecording& recording) {
    std::map<RankId, seek::ScanRange> ranges;
    for (int rank = 0; rank < std::max(table.count(), recording.timeline().rankCount()); ++rank) {
        ranges.try_emplace(RankId(rank));
    }
    return coverageOfHistory(table, recording, ranges);
}

} // namespace stopline::replay
