#include "viewer/model/diagram_model.h"

#include "replay/model/summaries/call_reader.h"

#include <algorithm>

namespace stopline::viewer {

using replay::CallIndex;
using replay::CallRef;
using replay::Deadline;

namespace {

/// Of all ranks on one axis: 40 MB with the levels above them.
constexpr std::uint64_t kMostBlocks = 1'250'000;
/// A history with fewer calls is prepared at once.
constexpr std::size_t kShortHistory = 50'000;

} // namespace

TrackCall DiagramModel::Calls::operator[](std::size_t index) const {
    TrackCall call;
    m_model->m_reader.readCalls({RankId{m_rank}, CallIndex{std::uint32_t(index)}},
                                m_model->track(m_rank).last, {&call, 1});
    return call;
}

std::vector<TrackCall> DiagramModel::Calls::read(std::size_t from, std::size_t to) const {
    std::vector<TrackCall> calls(std::max(from, std::min(to, size())) - from);
    if (!calls.empty()) {
        m_model->m_reader.readCalls({RankId{m_rank}, CallIndex{std::uint32_t(from)}},
                                    m_model->track(m_rank).last, calls);
    }
    return calls;
}

void DiagramModel::setTimeline(const replay::Timeline* timeline) {
    replay::CallFilter kept = filter();
    m_timeline = timeline;
    m_reader = EventReader(timeline);
    m_reader.setFilter(std::move(kept));
    m_clock.reset();
    m_tracks.clear();
    m_troubled.clear();
    m_scannedCollectives = 0;
    m_races.clear();
    update();
}

void DiagramModel::update() {
    ++m_revision;
    m_tracks.resize(m_timeline == nullptr ? 0 : std::size_t(m_timeline->rankCount()));
    if (m_clock) {
        m_clock->update();
    }
    m_callCount = 0;
    for (int rank = 0; rank < ranks(); ++rank) {
        updateTrack(rank);
        m_callCount += track(rank).calls;
    }
    for (const Axis axis : kAxes) {
        measure(axis);
        for (Track& one : m_tracks) {
            one.states[std::size_t(axis)].coarsen(2 * m_callCount / kMostBlocks);
        }
    }
    measureOverhang();
    updateOpenMessages();
    std::erase_if(m_troubled, [this](std::uint32_t collective) { return !isTroubled(collective); });
    m_races.update(*this);
    if (m_callCount < kShortHistory) {
        prepare(Axis::Time);
    }
}

void DiagramModel::updateTrack(int rank) {
    const RankId id{rank};
    Track& one = m_tracks[std::size_t(rank)];
    if (one.first != m_timeline->firstEvent(id) || one.last > m_timeline->lastEvent(id)) {
        one = {};
        one.first = m_timeline->firstEvent(id);
        for (const Axis axis : kAxes) {
            one.states.emplace_back(m_reader, id, axis, one.first);
        }
    }
    one.last = m_timeline->lastEvent(id);
    one.states[std::size_t(Axis::Time)].dropMoved();
    if (m_clock) {
        one.states[std::size_t(Axis::Logical)].dropAfter(m_clock->computedUpTo(id));
    }

    const std::uint32_t before = std::exchange(one.calls, m_timeline->callCount(id));
    const auto finished = [&](std::uint32_t call) {
        return m_timeline->call({id, CallIndex{call}}).end.value() != 0;
    };
    std::erase_if(one.unfinished, finished);
    // Without threads, only the last call can be unfinished.
    const std::int64_t expected =
        2 * std::int64_t{one.calls} - std::int64_t(one.last.value() + 1 - one.first.value());
    for (std::uint32_t call = one.calls;
         call > before && (call == one.calls || std::ssize(one.unfinished) < expected); --call) {
        if (!finished(call - 1)) {
            one.unfinished.push_back(call - 1);
        }
    }
}

void DiagramModel::measure(Axis axis) {
    const auto at = std::size_t(axis);
    m_extent[at] = axis == Axis::Time ? 1 : kUnitsPerEvent;
    for (int rank = 0; rank < ranks(); ++rank) {
        if (Track& one = m_tracks[std::size_t(rank)]; one.last >= one.first) {
            one.firstAt[at] = m_reader.position(RankId{rank}, one.first, axis);
            one.lastAt[at] = m_reader.position(RankId{rank}, one.last, axis);
            m_extent[at] = std::max(m_extent[at], one.lastAt[at]);
        }
    }
}

/// Long enough to see and pick an unfinished call, and short enough to leave room for the calls before it.
void DiagramModel::measureOverhang() {
    std::vector<std::int64_t> recent{0};
    for (int rank = 0; rank < ranks(); ++rank) {
        const std::uint64_t last = track(rank).last.value();
        // MPI_Init, which ends with event 2, counts only while there is nothing else.
        const std::uint64_t from = last <= 2 ? 0 : std::max(last, kRecentEvents + 2) - kRecentEvents;
        recent.push_back(position(rank, EventIndex{from}, Axis::Time));
    }
    std::ranges::sort(recent);
    m_overhang = (extent(Axis::Time) - recent[recent.size() / 2]) / 25 + 1;
}

void DiagramModel::updateOpenMessages() {
    constexpr std::ptrdiff_t kAtEachEnd = 2500;
    m_open.clear();
    if (m_timeline == nullptr) {
        return;
    }
    auto open = m_timeline->openMessages();
    if (std::ssize(open) > 2 * kAtEachEnd) {
        open.erase(open.begin() + kAtEachEnd, open.end() - kAtEachEnd);
    }
    for (const replay::MessageIndex index : open) {
        if (m_timeline->messages()[index.value()].state != replay::MessageState::Early) {
            m_open.push_back(index.value());
        }
    }
}

void DiagramModel::setRaces(std::vector<RaceMark> races) {
    m_races.set(std::move(races));
    m_races.update(*this);
}

void DiagramModel::setFilter(const replay::CallFilter& filter) {
    if (filter.comm != m_reader.filter().comm || filter.tag != m_reader.filter().tag) {
        m_tracks.clear();
    }
    m_reader.setFilter(filter);
    update();
}

bool DiagramModel::isTroubled(std::uint32_t index) const {
    const replay::Collective& collective = m_timeline->collectives()[index];
    for (const replay::MaybeCall member : collective.arrived) {
        if (!collective.early && !knows(member)) {
            return true;
        }
    }
    return collective.mismatch;
}

bool DiagramModel::scanCollectives(Deadline deadline) {
    constexpr std::size_t kMostTroubled = 256;
    constexpr std::uint32_t kPerCheck = 256;
    while (m_scannedCollectives < m_timeline->collectives().size() && m_troubled.size() < kMostTroubled) {
        if (isTroubled(m_scannedCollectives)) {
            m_troubled.push_back(m_scannedCollectives);
        }
        if (++m_scannedCollectives % kPerCheck == 0 && deadline.passed()) {
            return false;
        }
    }
    return true;
}

bool DiagramModel::prepareClock(Deadline deadline) {
    if (!m_clock) {
        m_clock = std::make_unique<replay::LogicalClock>(*m_timeline);
        m_reader.setClock(m_clock.get());
    }
    if (!m_clock->done()) {
        m_clock->advance(deadline);
        measure(Axis::Logical);
        ++m_revision;
    }
    return m_clock->done();
}

bool DiagramModel::prepare(Axis axis, Deadline deadline) {
    if (m_timeline == nullptr) {
        return true;
    }
    deadline = m_callCount < kShortHistory ? Deadline() : deadline;
    if (axis == Axis::Logical && !prepareClock(deadline)) {
        return false;
    }
    for (std::size_t complete = 0; complete < m_tracks.size();) {
        Track& one = m_tracks[m_nextToIndex++ % m_tracks.size()];
        if (one.states[std::size_t(axis)].extend(one.last) == 0) {
            ++complete;
            continue;
        }
        complete = 0;
        ++m_revision;
        if (deadline.passed()) {
            return false;
        }
    }
    return scanCollectives(deadline);
}

double DiagramModel::progress(Axis axis) const {
    constexpr double kClockShare = 0.9; // of the work for the logical axis
    double indexed = 1;
    double all = 1;
    for (int rank = 0; rank < ranks(); ++rank) {
        indexed += double(states(rank, axis).indexedUpTo().value() - track(rank).first.value());
        all += double(std::max(track(rank).last, track(rank).first).value() - track(rank).first.value());
    }
    return axis != Axis::Logical
               ? indexed / all
               : kClockShare * (m_clock ? m_clock->progress() : 0) + (1 - kClockShare) * indexed / all;
}

std::size_t DiagramModel::bytes() const {
    std::size_t sum = m_clock ? m_clock->bytes() : 0;
    for (const Track& one : m_tracks) {
        for (const StateIndex& index : one.states) {
            sum += index.bytes();
        }
    }
    return sum;
}

bool DiagramModel::knows(replay::MaybeCall call) const {
    return call && call->rank.value() < ranks() && call->call.value() < track(call->rank.value()).calls;
}

Aggregate DiagramModel::summary(int rank, std::size_t from, std::size_t to) const {
    Aggregate sum;
    auto index = std::uint32_t(from);
    for (const TrackCall& call : calls(rank).read(from, to)) {
        sum = combine(sum, summaryOf(call, index++));
    }
    return sum;
}

TrackMessage DiagramModel::message(std::uint32_t index) const {
    TrackMessage m;
    if (index >= m_timeline->messages().size()) {
        return m;
    }
    const replay::Message source = m_timeline->messages()[index];
    m.state = source.state;
    m.wildcard = source.wildcardSource;
    m.filtered = !filter().passes(source);
    m.sender = source.sender.value() < ranks() ? source.sender.value() : -1;
    m.receiver = source.receiver.value() < ranks() ? source.receiver.value() : -1;
    if (knows(source.send)) {
        m.hasSend = true;
        m.sender = source.send->rank.value();
        m.sendCall = source.send->call.value();
        m.send = calls(m.sender)[m.sendCall];
    }
    if (knows(source.post)) {
        m.hasPost = true;
        m.receiver = source.post->rank.value();
        m.postCall = source.post->call.value();
    }
    if (knows(source.done)) {
        m.receiver = source.done->rank.value();
        m.doneCall = source.done->call.value();
        m.done = calls(m.receiver)[m.doneCall];
        m.hasDone = !m.done.open();
    }
    m.backwards = m.matched() && m.send.timeBegin - m.done.timeEnd > 2 * m_timeline->timeTolerance();
    return m;
}

std::int64_t DiagramModel::nowEdge(int rank, Axis axis) const {
    const std::int64_t last = track(rank).lastAt[std::size_t(axis)];
    if (track(rank).unfinished.empty()) {
        return last;
    }
    return (axis == Axis::Events ? last : extent(axis)) + (axis == Axis::Time ? m_overhang : kUnitsPerEvent);
}

std::int64_t DiagramModel::position(int rank, EventIndex event, Axis axis) const {
    if (event == EventIndex{0} || m_timeline == nullptr) {
        return 0;
    }
    const Track& one = track(rank);
    if (axis != Axis::Events && (event <= one.first || event >= one.last)) {
        return (event >= one.last ? one.lastAt : one.firstAt)[std::size_t(axis)];
    }
    return m_reader.position(RankId{rank}, event, axis);
}

std::int64_t DiagramModel::position(int rank, const replay::Place& place, Axis axis) const {
    const std::int64_t at = position(rank, place.event, axis);
    const auto ref =
        place.inside && m_timeline != nullptr ? m_timeline->callAt(RankId{rank}, place.event) : std::nullopt;
    if (!ref || !knows(*ref)) {
        return at;
    }
    if (std::ranges::count(track(rank).unfinished, ref->call.value()) > 0) {
        return nowEdge(rank, axis);
    }
    return at + (end(rank, calls(rank)[ref->call.value()], axis) - at) / 2;
}

EventIndex DiagramModel::lowerEvent(int rank, std::int64_t unit, Axis axis) const {
    const Track& one = track(rank);
    const auto before = [&](std::uint64_t event) { return position(rank, EventIndex{event}, axis) < unit; };
    if (!before(one.first.value())) {
        return one.first;
    }
    if (before(one.last.value())) {
        return EventIndex{one.last.value() + 1};
    }
    const auto [low, high] = states(rank, axis).bracket(unit, one.last);
    // A message that is matched late can move a few events to the right of their block.
    return EventIndex{replay::bisect((before(low.value()) ? low : one.first).value(), high.value(), before)};
}

std::size_t DiagramModel::lowerCall(int rank, std::int64_t unit, Axis axis) const {
    return std::min(track(rank).calls,
                    replay::callsBefore(*m_timeline, RankId{rank}, lowerEvent(rank, unit, axis)));
}

std::size_t DiagramModel::leastCallsIn(int rank, const AxisView& view, Axis axis) const {
    const std::uint64_t from = states(rank, axis).bracket(view.begin, track(rank).last).second.value();
    const std::uint64_t to = states(rank, axis).bracket(view.end, track(rank).last).first.value();
    return (std::max(from, to) - from) / 2;
}

std::optional<CallRef> DiagramModel::callNear(int rank, std::int64_t unit, std::int64_t slack,
                                              Axis axis) const {
    constexpr std::size_t kMostEachSide = 64;
    if (rank < 0 || rank >= ranks() || calls(rank).empty()) {
        return std::nullopt;
    }
    const auto ref = [rank](std::size_t i) { return CallRef{RankId{rank}, CallIndex{std::uint32_t(i)}}; };
    const std::size_t next = lowerCall(rank, unit + 1, axis);
    const std::size_t earliest = next - std::min(next, kMostEachSide);
    for (std::size_t i = next; i-- > earliest;) {
        const TrackCall call = calls(rank)[i];
        if (const std::int64_t to = end(rank, call, axis); unit <= to && to - call.begin(axis) > slack) {
            return ref(i);
        }
    }
    const auto failures = states(rank, axis).failures();
    if (const auto failed = std::ranges::lower_bound(failures, lowerEvent(rank, unit - slack, axis));
        failed != failures.end() && position(rank, *failed, axis) <= unit + slack) {
        return m_timeline->callAt(RankId{rank}, *failed);
    }
    const std::size_t from = std::max(earliest, lowerCall(rank, unit - slack, axis));
    const std::size_t to = std::min(next + kMostEachSide, lowerCall(rank, unit + slack + 1, axis));
    if (from < to) {
        return ref(summary(rank, from, to).worst);
    }
    if (from > 0 && end(rank, calls(rank)[from - 1], axis) >= unit - slack) {
        return ref(from - 1);
    }
    return std::nullopt;
}

} // namespace stopline::viewer
