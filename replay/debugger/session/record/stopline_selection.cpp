#include "replay/debugger/session/record/stopline_selection.h"

#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/current_recording.h"

namespace stopline::replay {

StoplineSelection::StoplineSelection(Core& core, const CurrentRecording& recording)
    : m_events(core.events), m_recording(recording) {}

void StoplineSelection::setPoint(std::optional<Point> point) {
    m_point = point;
    m_past.reset();
    m_future.reset();
    if (point) {
        m_past = m_recording.timeline().pastFrontier(*point);
        m_future = m_recording.timeline().futureFrontier(*point);
    }
    emit m_events.stoplineChanged();
    emit m_events.verbsChanged();
}

std::optional<Point> StoplineSelection::point() const {
    return m_point;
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
