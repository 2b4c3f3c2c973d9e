#include "replay/debugger/session/record/stopline_selection.h"

#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/current_recording.h"

#include <limits>

namespace stopline::replay {

StoplineSelection::StoplineSelection(Core& core, const CurrentRecording& recording)
    : m_events(core.events), m_recording(recording) {}

void StoplineSelection::setPoint(std::optional<Point> point) {
    m_point = point;
    m_past.reset();
    m_future.reset();
    if (point) {
        m_pointBegin = m_recording.timeline().call(point->call).begin;
        findFrontiers();
    }
    emit m_events.stoplineChanged();
    emit m_events.verbsChanged();
}

void StoplineSelection::findFrontiers() {
    const Timeline& timeline = m_recording.timeline();
    m_past = timeline.pastFrontier(*m_point);
    m_future = timeline.futureFrontier(*m_point);
    if (!timeline.decidesFrontiers(*m_point, *m_past, *m_future)) {
        m_past.reset();
        m_future.reset();
    }
}

std::optional<Point> StoplineSelection::point() const {
    const bool isUnloaded = m_point && m_pointBegin.value() != 0 &&
                            m_pointBegin < m_recording.timeline().firstEvent(m_point->call.rank);
    return isUnloaded ? std::nullopt : m_point;
}

bool StoplineSelection::lacksEvents() const {
    return m_point && (!point() || !m_past);
}

void StoplineSelection::carryOver(const Timeline& former) {
    const Timeline& timeline = m_recording.timeline();
    const auto callOf = [&timeline](RankId rank, EventIndex begin) {
        constexpr CallIndex kUnloaded{std::numeric_limits<std::uint32_t>::max()};
        return timeline.callAt(rank, begin).value_or(CallRef{rank, kUnloaded});
    };
    for (std::optional<Line>* line : {&m_past, &m_future, &m_line}) {
        for (Obstacle& obstacle : *line ? std::span((*line)->obstacles) : std::span<Obstacle>()) {
            obstacle.call = callOf(obstacle.rank, (*line)->cut.at(std::size_t(obstacle.rank.value())).event);
            obstacle.waitsFor = callOf(obstacle.waitsFor.rank, former.call(obstacle.waitsFor).begin);
        }
    }
    if (m_point) {
        m_point->call = callOf(m_point->call.rank, m_pointBegin);
    }
    if (point() && !m_past) {
        findFrontiers();
    }
}

std::optional<Line> StoplineSelection::frontier(Frontier which) const {
    return which == Frontier::Past ? m_past : m_future;
}

void StoplineSelection::setStopline(Frontier which) {
    m_line = frontier(which);
    m_lineRank = m_point ? std::optional(m_point->call.rank) : std::nullopt;
    emit m_events.stoplineChanged();
    emit m_events.verbsChanged();
}

void StoplineSelection::setStopline(const Line& line) {
    m_line = line;
    m_lineRank.reset();
    emit m_events.stoplineChanged();
    emit m_events.verbsChanged();
}

std::optional<Line> StoplineSelection::stopline() const {
    return m_line;
}

void StoplineSelection::clear() {
    m_point.reset();
    m_past.reset();
    m_future.reset();
    m_line.reset();
}

void StoplineSelection::growTo(std::size_t ranks) {
    for (std::optional<Line>* line : {&m_past, &m_future, &m_line}) {
        if (*line) {
            (*line)->cut.resize(ranks);
        }
    }
}

} // namespace stopline::replay
