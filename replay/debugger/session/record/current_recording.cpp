#include "replay/debugger/session/record/current_recording.h"

#include "replay/model/describe/call_words.h"

#include <utility>

namespace stopline::replay {

bool CurrentRecording::hasEvents() const {
    const Timeline& timeline = m_recording->timeline();
    for (int i = 0; i < timeline.rankCount(); ++i) {
        if (timeline.lastEvent(RankId(i)).value() > 0) {
            return true;
        }
    }
    return false;
}

QString CurrentRecording::callText(CallRef call) const {
    const Timeline& timeline = m_recording->timeline();
    if (call.rank.value() >= timeline.rankCount() || call.call.value() >= timeline.callCount(call.rank)) {
        return {};
    }
    const Call& one = timeline.call(call);
    return detailsText(timeline.details(call.rank, one.beginDetails));
}

void CurrentRecording::show(ExecutionState execution, std::unique_ptr<Recording> recording) {
    m_execution = std::move(execution);
    m_recording = std::move(recording);
}

void CurrentRecording::reset(int ranks) {
    m_recording = std::make_unique<Recording>(ranks);
    m_recording->setMostEvents(m_historyEvents);
    m_recording->setMostBytes(historyBytes());
}

std::unique_ptr<Recording> CurrentRecording::replace(std::unique_ptr<Recording> next) {
    return std::exchange(m_recording, std::move(next));
}

void CurrentRecording::setHistoryEvents(quint64 most) {
    m_historyEvents = most;
    m_recording->setMostEvents(most);
    m_recording->setMostBytes(historyBytes());
}

quint64 CurrentRecording::historyBytes() const {
    constexpr quint64 kDefaultBytes = quint64{1} << 30;
    return m_historyBytes.value_or(
        m_historyEvents == 0 || m_historyEvents > kDefaultHistoryEvents ? 0 : kDefaultBytes);
}

void CurrentRecording::setHistoryBytes(quint64 most) {
    m_historyBytes = most;
    m_recording->setMostBytes(most);
}

} // namespace stopline::replay
