#include "viewer/model/event_reader.h"

#include "replay/model/summaries/call_reader.h"
#include "tracelib/format/poll_time.h"
#include "viewer/model/axis_view.h"

namespace stopline::viewer {

std::int64_t EventReader::position(RankId rank, EventIndex event, Axis axis) const {
    if (axis == Axis::Time) {
        return m_timeline->axisTime(rank, event);
    }
    const bool logical = axis == Axis::Logical && m_clock != nullptr;
    return std::int64_t(logical ? m_clock->step(rank, event) : event.value()) * kUnitsPerEvent;
}

inline EventReader::Kind EventReader::kindOf(RankId rank, DetailsId id) const {
    const std::vector<Kind>& kinds = m_kinds[std::size_t(rank.value())];
    return id.value() < kinds.size() && kinds[id.value()].known ? kinds[id.value()] : classify(rank, id);
}

EventReader::Kind EventReader::classify(RankId rank, DetailsId id) const {
    constexpr std::size_t kMostCached = 1 << 14; // a program with ever new tags has details for every call
    const replay::DetailsPtr detailsOwner = m_timeline->sharedDetails(rank, id);
    const trace::EventDetails& details = *detailsOwner;
    const trace::CallClass callClass = trace::functionClass(details.function);
    const Kind kind{true,
                    details.kind == trace::EventKind::Begin,
                    isPost(callClass),
                    styleOf(callClass),
                    details.error == trace::ErrorClass::Success ? severityOf(details) : Severity::Error,
                    std::uint8_t(trace::isPoll(callClass) ? details.mode : 0),
                    trace::isPoll(callClass) && !details.flag};
    if (id.value() < kMostCached) {
        std::vector<Kind>& kinds = m_kinds[std::size_t(rank.value())];
        kinds.resize(std::max<std::size_t>(kinds.size(), id.value() + 1));
        kinds[id.value()] = kind;
    }
    return kind;
}

TimeNs EventReader::lengthOfFailedPoll(RankId rank, EventIndex end, TimeNs onAxis) const {
    constexpr TimeNs kShortestStop = 1'000'000;
    const auto ref = onAxis < kShortestStop ? std::nullopt : m_timeline->callAt(rank, end);
    const replay::Call call = ref ? m_timeline->call(*ref) : replay::Call();
    return ref ? std::min(onAxis, call.endTime - call.beginTime) : onAxis;
}

void EventReader::load(RankId rank, EventIndex first, std::size_t count) const {
    m_kinds.resize(std::max(m_kinds.size(), std::size_t(rank.value()) + 1));
    m_events.resize(std::max(m_events.size(), count));
    m_timeline->readEvents(rank, first, std::span(m_events).first(count));
}

void EventReader::readCalls(replay::CallRef first, EventIndex last, std::span<TrackCall> calls) const {
    const RankId rank = first.rank;
    const bool alternate = m_timeline->callsAlternate(rank);
    const EventIndex start = replay::beginEvent(*m_timeline, first);
    load(rank, start, 2 * calls.size());
    for (std::size_t i = 0; i < calls.size(); ++i) {
        const replay::CallRef ref{rank, replay::CallIndex{std::uint32_t(first.call.value() + i)}};
        EventIndex begin{start.value() + 2 * i};
        EventIndex end{begin.value() + 1};
        replay::AxisEvent from = m_events[2 * i];
        replay::AxisEvent to = m_events[2 * i + 1];
        if (!alternate) {
            const replay::Call whole = m_timeline->call(ref);
            begin = whole.begin;
            end = whole.end;
            from = {whole.beginDetails, m_timeline->axisTime(rank, begin)};
            to = {whole.endDetails, m_timeline->axisTime(rank, end)};
        }
        const Kind kind = kindOf(rank, from.details);
        TrackCall& call = calls[i] = {};
        call.style = kind.style;
        call.severity = kind.severity;
        call.post = kind.post;
        call.filtered = m_filter.checksArguments() && !m_filter.passes(*m_timeline, ref, from.details);
        call.timeBegin = from.time;
        call.eventBegin = position(rank, begin, Axis::Events);
        call.stepBegin = position(rank, begin, Axis::Logical);
        if (end > begin && end <= last) {
            call.timeEnd = to.time;
            call.eventEnd = position(rank, end, Axis::Events);
            call.stepEnd = position(rank, end, Axis::Logical);
            const Kind ending = kindOf(rank, to.details);
            call.pollMode = ending.pollMode;
            if (ending.gaveUp) {
                call.timeEnd = from.time + lengthOfFailedPoll(rank, end, to.time - from.time);
            }
            if (ending.severity == Severity::Error) {
                call.severity = Severity::Error;
            }
        }
    }
}

std::span<const StatePoint> EventReader::readStates(RankId rank, EventIndex first, std::size_t count,
                                                    Axis axis) const {
    load(rank, first, count);
    m_states.resize(count);
    const bool filtering = m_filter.checksArguments();
    for (std::size_t i = 0; i < count; ++i) {
        const EventIndex event{first.value() + i};
        const Kind kind = kindOf(rank, m_events[i].details);
        const bool shown =
            kind.begin && (!filtering || m_filter.passes(*m_timeline, *m_timeline->callAt(rank, event),
                                                         m_events[i].details));
        m_states[i] = {axis == Axis::Time ? m_events[i].time : position(rank, event, axis),
                       shown ? kind.style : CallStyle::Compute};
        if (kind.begin || i == 0) {
            continue;
        }
        CallStyle& before = m_states[i - 1].state;
        if (kind.severity == Severity::Error) {
            before = CallStyle::Error;
        } else if (const TimeNs length = m_events[i].time - m_events[i - 1].time;
                   axis == Axis::Time &&
                   (kind.pollMode >= trace::kMostlyWorkMode ||
                    (kind.gaveUp && 2 * lengthOfFailedPoll(rank, event, length) < length))) {
            before = CallStyle::Compute;
        } else if (before == CallStyle::Compute && !filtering) { // two ends in a row: threads overlap
            before = kind.style;
        }
    }
    return m_states;
}

} // namespace stopline::viewer
