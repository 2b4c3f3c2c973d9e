// Timelines that replace the one before: of another execution, or of ranks whose first events are missing, as they were
// overwritten before they were read or are more than are to be kept.
#include "replay/model/recording/history_share.h"
#include "replay/model/recording/recording_feed.h"
#include "replay/model/timeline/tables/request_posts.h"
#include "replay/model/timeline/waits/rank_end.h"

#include "tracelib/reader/history_advance.h"

#include <algorithm>
#include <limits>
#include <utility>

namespace stopline::replay {

namespace {

/// The end of a call without what it told by chance of receives that were posted at `open` or later.
trace::EventDetails withoutOpen(trace::EventDetails end, const RequestPosts& posts, EventIndex open) {
    std::erase_if(end.completions, [&](const trace::Completion& completion) {
        const std::uint32_t serial = posts.serialOf(completion.request);
        return serial != RequestPosts::kNoSerial && posts[serial].place().first >= open.value();
    });
    return end;
}

} // namespace

std::uint64_t Recording::blocksRead(RankId rank) const {
    return m_feeds[std::size_t(rank.value())]->reader.blocksRead();
}

/// The reader has begun anew behind missing events.
void Recording::beginBehind(RankFeed& feed) {
    const trace::StartState* start = feed.reader.start();
    if (start == nullptr) {
        return;
    }
    const std::uint64_t last = m_timeline->lastEvent(feed.rank).value();
    if (last >= m_timeline->firstEvent(feed.rank).value()) {
        // An execution that is compared goes on wherever it can be compared.
        feed.gap = start->firstEvent > last + 1;
        return;
    }
    feed.start = std::make_unique<trace::StartState>(*start);
    feed.startTold = false;
}

/// Before the first of the events up to `to` goes into the timeline. Ends of calls whose begins are missing are left out
/// as well, so that the history starts with a begin.
void Recording::tellStart(RankFeed& feed, std::size_t to) {
    if (feed.start == nullptr || std::exchange(feed.startTold, true)) {
        return;
    }
    const auto& events = feed.reader.events();
    const auto isEnd = [&] {
        return feed.consumed < to && !feed.start->calls.empty() &&
               feed.reader.details(events[feed.consumed].details).kind == trace::EventKind::End;
    };
    if (isEnd()) {
        trace::HistoryAdvance advance(feed.start.get(), trace::StartState::kMostCounts);
        do {
            advance.add(feed.reader.details(events[feed.consumed++].details));
            *feed.start = advance.start();
        } while (isEnd());
    }
    if (m_timeline->isPartial()) {
        // The nearest cut takes the numbers of the first details for the order of their first use.
        constexpr std::uint32_t kFirstDetails = 4096;
        for (std::uint32_t id = 0; id < std::min(kFirstDetails, feed.reader.detailsCount()); ++id) {
            (void)translate(feed, DetailsId{id});
        }
    }
    m_timeline->setStart(feed.rank, *feed.start);
}

/// Of the events that are in the timeline.
std::uint64_t Recording::share() const {
    std::vector<std::uint64_t> kept;
    for (const auto& feed : m_feeds) {
        kept.push_back(m_timeline->lastEvent(feed->rank).value() + 1 - m_timeline->firstEvent(feed->rank).value());
    }
    const bool byBytes = m_eventsThatFit != 0 && (m_mostEvents == 0 || m_eventsThatFit < m_mostEvents);
    return historyShare(std::move(kept), byBytes ? m_eventsThatFit : m_mostEvents);
}

std::uint64_t Recording::eventsKept() const {
    std::uint64_t sum = 0;
    for (const auto& feed : m_feeds) {
        sum += m_timeline->lastEvent(feed->rank).value() + 1 - m_timeline->firstEvent(feed->rank).value();
    }
    return sum;
}

/// Counting the bytes takes a pass over ranks and channels, so it is rare while there is much room.
void Recording::measure() {
    constexpr std::uint64_t kLargeEventBytes = 256;
    constexpr std::uint64_t kFewestEvents = 1 << 16; // the tables of an empty timeline may exceed a small limit
    if (m_mostBytes == 0 || m_eventsToMeasure > 0) {
        return;
    }
    const std::uint64_t bytes = m_timeline->memoryBytes() + m_races.memoryBytes();
    m_eventsToMeasure = std::int64_t(std::max(kFewestEvents / 4, (m_mostBytes - std::min(m_mostBytes, bytes)) / kLargeEventBytes));
    m_eventsThatFit = bytes <= m_mostBytes
                          ? 0
                          : std::max(kFewestEvents, std::uint64_t(double(eventsKept()) * double(m_mostBytes) / double(bytes)));
}

bool Recording::startDue() const {
    const bool gaps = std::any_of(m_feeds.begin(), m_feeds.end(), [](const auto& feed) { return feed->gap; });
    return gaps || share() != std::numeric_limits<std::uint64_t>::max();
}

void Recording::takeOverComms(RankFeed& feed, const Timeline& old) {
    for (std::uint32_t comm = 0; comm < feed.commsRecorded; ++comm) {
        m_timeline->addSharedComm(feed.rank, old.sharedComm(feed.rank, CommIndex{comm}));
    }
}

/// Takes over what has been compared equal: the first `made` events of a rank, with the stops up to there. From `open`
/// (0: never) see upTo().
void Recording::keep(RankFeed& feed, const Timeline& old, std::uint64_t made, EventIndex open) {
    if (feed.firstJunction && feed.firstJunction->value() >= made) {
        feed.firstJunction.reset(); // nothing of a later execution is taken over
    } else if (feed.firstJunction) {
        m_timeline->setJoined(feed.rank, *feed.firstJunction);
    }
    if (feed.recordedOrigin != 0) {
        m_timeline->setOrigin(feed.rank, feed.recordedOrigin);
    }
    std::vector<DetailsId> ids; // by id in the old timeline; kNoDetails: not taken over yet
    constexpr DetailsId kNoDetails{std::numeric_limits<std::uint32_t>::max()};
    feed.lastTime = 0;
    RequestPosts posts;
    const EventIndex from = std::max(old.firstEvent(feed.rank), m_timeline->firstEvent(feed.rank));
    for (EventIndex event = from; event.value() <= made; event = EventIndex(event.value() + 1)) {
        const DetailsId id = old.eventDetails(feed.rank, event);
        if (ids.size() <= id.value()) {
            ids.resize(id.value() + std::size_t{1}, kNoDetails);
        }
        DetailsId& kept = ids[id.value()];
        if (kept == kNoDetails) {
            kept = intern(feed, *old.sharedDetails(feed.rank, id));
        }
        DetailsId told = kept;
        if (open.value() != 0) {
            const trace::EventDetails details = *old.sharedDetails(feed.rank, id);
            if (details.kind == trace::EventKind::Begin) {
                posts.begin(event.value(), details);
            } else if (tellsOfFreed(details) && !details.completions.empty()) {
                told = intern(feed, withoutOpen(details, posts, open));
            }
        }
        std::uint64_t failures = 0;
        if (const auto ref = old.callAt(feed.rank, event)) {
            const Call call = old.call(*ref);
            feed.lastTime = std::max(feed.lastTime, call.begin == event ? call.beginTime : call.endTime);
            failures = call.end == event ? call.pollFailures : 0;
        }
        m_timeline->addEvent(feed.rank, told, feed.lastTime, failures);
    }
    const std::vector<trace::StopRecord> stops = std::exchange(feed.recordedStops, {});
    feed.recordedHeld = 0;
    for (const trace::StopRecord& stop : stops) {
        if (stop.event.value() <= made) {
            keepStop(feed, stop);
        }
    }
}

/// What has been recorded goes to another recording; this one has none of it any more, and begins with an empty timeline.
std::unique_ptr<Recording> Recording::handOver() {
    auto taken = std::make_unique<Recording>(m_jobs.all().front().size);
    taken->addJobs(m_jobs);
    std::swap(taken->m_timeline, m_timeline);
    addJobs(JobTable(m_jobs));
    m_timeline->setPartial(taken->m_timeline->isPartial());
    taken->m_races = std::exchange(m_races, RaceAnalysis());
    taken->m_planned = std::exchange(m_planned, {}); // by event numbers that need not be those of the same calls any more
    taken->m_foundRaces = std::exchange(m_foundRaces, {});
    m_logs.reset();
    taken->m_outside = m_outside;
    taken->m_sitesMoved = m_sitesMoved;
    taken->m_mostEvents = m_mostEvents;
    taken->m_mostBytes = m_mostBytes;
    taken->m_dropped = m_dropped;
    m_eventsThatFit = 0;
    m_eventsToMeasure = 0;
    for (std::size_t i = 0; i < m_feeds.size(); ++i) {
        const RankFeed& from = *m_feeds[i];
        RankFeed& to = *taken->m_feeds[i];
        to.recordedBefore = taken->m_timeline->lastEvent(to.rank);
        to.commsRecorded = from.commsRecorded;
        to.brokenOff = taken->m_timeline->brokenOff(to.rank);
        to.start = from.start != nullptr ? std::make_unique<trace::StartState>(*from.start) : nullptr;
        to.startTold = from.startTold;
        to.openPoll = from.openPoll;
        to.openFailures = from.openFailures;
        to.known = from.known;
        to.recordedOrigin = from.recordedOrigin;
        to.firstJunction = from.firstJunction;
        to.recordedStops = from.recordedStops;
        to.recordedHeld = from.recordedHeld;
        to.lastTime = from.lastTime;
    }
    return taken;
}

std::unique_ptr<Recording> Recording::emptyCopy() const {
    auto copy = std::make_unique<Recording>(m_jobs.all().front().size);
    copy->addJobs(m_jobs);
    copy->m_mostEvents = m_mostEvents;
    copy->m_mostBytes = m_mostBytes;
    return copy;
}

void Recording::setPartial(bool isPartial) {
    m_timeline->setPartial(isPartial);
}

void Recording::exchangeEvents(Recording& other) {
    other.addJobs(m_jobs);
    for (const auto& feed : m_feeds) {
        other.noteEnd(feed->rank, feed->brokenOff);
        if (const RankEnd* end = m_timeline->endOf(feed->rank)) {
            other.setEnd(feed->rank, *end);
        }
    }
    std::swap(m_timeline, other.m_timeline);
    std::swap(m_races, other.m_races);
    std::swap(m_feeds, other.m_feeds);
    std::swap(m_dropped, other.m_dropped);
    std::swap(m_eventsThatFit, other.m_eventsThatFit);
    m_eventsToMeasure = 0;
    m_outside = m_outside ? m_outside : other.m_outside;
    m_logs.reset();
}

/// How many communicators a rank has had made by the end of this event.
std::uint32_t Recording::commsUpTo(const Timeline& timeline, RankId rank, EventIndex last, std::uint32_t all) {
    for (EventIndex event(last.value() + 1); event <= timeline.lastEvent(rank); event = EventIndex(event.value() + 1)) {
        const DetailsPtr details = timeline.sharedDetails(rank, timeline.eventDetails(rank, event));
        if (details->kind == trace::EventKind::End && details->newComm != kNoComm) {
            all = std::min(all, details->newComm.value());
        }
    }
    return all;
}

std::unique_ptr<Recording> Recording::upTo(const std::vector<EventIndex>& last, std::vector<OrderEntries> planned, MaybeCall open) const {
    auto made = std::make_unique<Recording>(m_jobs.all().front().size);
    made->addJobs(m_jobs);
    made->m_planned = std::move(planned);
    made->m_sitesMoved = m_sitesMoved;
    made->m_mostEvents = m_mostEvents;
    made->m_mostBytes = m_mostBytes;
    for (std::size_t i = 0; i < m_feeds.size(); ++i) {
        const RankFeed& from = *m_feeds[i];
        RankFeed& to = *made->m_feeds[i];
        to.commsRecorded = commsUpTo(*m_timeline, to.rank, last[i], from.commsRecorded);
        made->takeOverComms(to, *m_timeline);
        to.recordedOrigin = from.recordedOrigin;
        to.firstJunction = from.firstJunction;
        to.recordedStops = from.recordedStops;
        made->keep(to, *m_timeline, last[i].value(), open && open->rank == to.rank ? m_timeline->call(*open).begin : EventIndex{0});
    }
    return made;
}

std::unique_ptr<Recording> Recording::branch() {
    std::unique_ptr<Recording> taken = handOver();
    const Timeline* old = taken->m_timeline.get();
    for (auto& feed : m_feeds) {
        feed->known.clear();
        feed->toTimeline.clear();
        feed->different = false;
        feed->freed.clear();
        feed->openPoll = EventIndex(0);
        feed->commsSeen = 0;
        for (const auto& comm : feed->reader.sharedComms()) {
            m_timeline->addSharedComm(feed->rank, inRows(feed->rank, comm));
            ++feed->commsSeen;
        }
        feed->commsRecorded = feed->commsSeen;
    }
    m_dropped.tell(*m_timeline);
    for (auto& feed : m_feeds) {
        const std::uint64_t done = feed->reader.firstEvent().value() + feed->consumed;
        if (feed->start != nullptr && done < feed->start->firstEvent) {
            // This execution has not come to where the recorded history starts: what it has done is not known.
            *feed->start = trace::StartState{};
            feed->start->firstEvent = done;
            feed->start->isIncomplete = true;
        }
        feed->startTold = false;
        tellStart(*feed, 0);
        const std::uint64_t first = feed->reader.firstEvent().value();
        keep(*feed, *old, first == 0 ? 0 : first + feed->consumed - 1);
        // What this execution does from here on goes on behind it.
        feed->firstExecution = feed->recordedOrigin == 0;
        feed->shifted = false;
        append(*feed, feed->reader.events().size());
        m_timeline->setBrokenOff(feed->rank, feed->brokenOff);
        if (feed->firstExecution || feed->shifted) {
            takeStops(*feed);
        }
    }
    return taken;
}

std::unique_ptr<Recording> Recording::startAnew() {
    const std::uint64_t most = share();
    const std::vector<OrderEntries> planned = m_planned;
    std::unique_ptr<Recording> before = handOver();
    m_planned = planned; // it is the same execution
    const Timeline* old = before->m_timeline.get();
    bool anyGap = false;
    std::vector<EventIndex> firstKept;
    DroppedMessages::Starts starts;
    for (auto& feed : m_feeds) {
        feed->known.clear();
        feed->toTimeline.clear();
        takeOverComms(*feed, *old);
        const std::uint64_t last = old->lastEvent(feed->rank).value();
        std::uint64_t first = old->firstEvent(feed->rank).value();
        if (!feed->gap && last + 1 - first > most) {
            first = std::max(first, last - most / 4 * 3);
            while (first < last && !old->isBegin(feed->rank, EventIndex{first})) {
                ++first;
            }
        }
        firstKept.emplace_back(first);
        starts.push_back(&feed->start);
    }
    for (const auto& feed : m_feeds) {
        if (const RankEnd* end = old->endOf(feed->rank)) {
            m_timeline->setEnd(feed->rank, *end);
        }
    }
    m_dropped.advance(*old, firstKept, starts);
    m_dropped.tell(*m_timeline);
    for (auto& feed : m_feeds) {
        const std::uint64_t last = old->lastEvent(feed->rank).value();
        const std::uint64_t first = old->firstEvent(feed->rank).value();
        if (feed->gap) {
            feed->gap = false;
            feed->names.clear();
            feed->start = std::make_unique<trace::StartState>(*feed->reader.start());
            feed->start->isIncomplete |= m_dropped.concerns(feed->rank); // it would count messages twice
            if (feed->recordedOrigin != 0) {
                m_timeline->setOrigin(feed->rank, feed->recordedOrigin);
            }
            if (feed->firstJunction) {
                m_timeline->setJoined(feed->rank, *feed->firstJunction);
            }
            feed->startTold = false;
            for (const trace::StopRecord& stop : std::exchange(feed->recordedStops, {})) {
                feed->recordedHeld -= stop.end - stop.begin;
                keepStop(*feed, stop);
            }
            m_timeline->setUnread(feed->rank, EventIndex{last + 1});
            const bool broken = old->brokenOff(feed->rank);
            before->m_timeline->setBrokenOff(feed->rank, true);
            before->m_feeds[std::size_t(feed->rank.value())]->brokenOff = true;
            anyGap = true;
            append(*feed, feed->reader.events().size());
            m_timeline->setBrokenOff(feed->rank, broken);
            continue;
        }
        const EventIndex unread = last + 1 - first > most ? EventIndex{0} : old->unreadFrom(feed->rank);
        feed->startTold = false;
        tellStart(*feed, 0);
        keep(*feed, *old, last);
        m_timeline->setBrokenOff(feed->rank, old->brokenOff(feed->rank));
        m_timeline->setUnread(feed->rank, unread);
    }
    return anyGap ? std::move(before) : nullptr;
}

} // namespace stopline::replay
