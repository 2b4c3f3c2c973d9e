// The order logs of a recording's ranks: what the next execution has to follow to be the recorded one.

#include "replay/model/recording/recording.h"

#include "replay/model/recording/recording_feed.h"
#include "replay/model/recording/replay_logs_maker.h"

#include <algorithm>
#include <utility>

namespace stopline::replay {

void Recording::setFoundRaces(std::vector<FoundRaces> found) {
    m_foundRaces = std::move(found);
    m_logs.reset();
}

std::uint64_t Recording::openFailures(RankId rank) const {
    const RankFeed& feed = *m_feeds[std::size_t(rank.value())];
    return feed.openPoll == m_timeline->lastEvent(rank) ? feed.openFailures : 0;
}

LogsOf Recording::logsNow(ReplayBy how) const {
    LogsOf now;
    now.how = how;
    for (std::int32_t rank = 0; rank < m_timeline->rankCount(); ++rank) {
        now.last.push_back(m_timeline->lastEvent(RankId(rank)));
        now.openFailures.push_back(openFailures(RankId(rank)));
    }
    return now;
}

std::shared_ptr<const ReplayLogs> Recording::makeReplayLogs(ReplayBy how, LogsProgress& progress,
                                                            std::vector<std::uint64_t> enough) const {
    ReplayLogs begun{logsNow(how), nullptr, {}};
    if (how != ReplayBy::Source) {
        begun.marks = std::make_shared<const OrderMarks>(
            m_races.orderMarks(how == ReplayBy::TagBounded ? m_timeline.get() : nullptr, &progress.cancelled));
    }
    ReplayLogsMaker maker({*m_timeline, m_planned, m_foundRaces}, std::move(begun), std::move(enough));
    std::shared_ptr<const ReplayLogs> made;
    while (made == nullptr && !progress.cancelled) {
        progress.rank.store(std::min(maker.rank(), m_timeline->rankCount() - 1), std::memory_order_relaxed);
        made = maker.step();
    }
    return made;
}

std::unique_ptr<ReplayLogsMaker> Recording::replayLogsMaker() const {
    return std::make_unique<ReplayLogsMaker>(ReplayLogsMaker::Sources{*m_timeline, m_planned, m_foundRaces},
                                             ReplayLogs{logsNow(ReplayBy::Source), nullptr, {}}, std::vector<std::uint64_t>());
}

std::shared_ptr<const ReplayLogs> Recording::replayLogs(ReplayBy how) const {
    return m_logs != nullptr && m_logs->of == logsNow(how) ? m_logs : nullptr;
}

/// How often the poll has failed that the rank is in, if it is in one.
void Recording::noteOpenPoll(RankFeed& feed, const trace::RankImage& image) {
    if (image.header.size() < sizeof(trace::MappingHeader)) {
        return;
    }
    const auto* header = reinterpret_cast<const trace::MappingHeader*>(image.header.data());
    const EventIndex event(header->eventCount.load(std::memory_order_relaxed));
    const std::uint64_t failures = header->pollFailures.load(std::memory_order_relaxed);
    if (header->pollOpen.load(std::memory_order_relaxed) == 0 || event < feed.openPoll) {
        return;
    }
    feed.openFailures = event == feed.openPoll ? std::max(feed.openFailures, failures) : failures;
    feed.openPoll = event;
}

} // namespace stopline::replay
