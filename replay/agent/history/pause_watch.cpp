#include "replay/agent/history/pause_watch.h"

#include "gdbmi/base/process/host_limits.h"
#include "replay/agent/plans/timer_limit.h"
#include "replay/protocol/host/agent_hold.h"

namespace stopline::agent {

PauseWatch::PauseWatch(trace::DataControl& control, Mapping& mapping)
    : m_control(control), m_mapping(mapping) {
    m_control.pause.limitNs = TimerLimit::kNever;
}

history::TimerRoom PauseWatch::answer(std::uint64_t question) {
    constexpr std::uint32_t kMostWarnings = 2;
    const std::uint32_t signals = m_control.pause.urgentSignals.load();
    m_getsManySignals = signals - std::exchange(m_signalsAtAnswer, signals) > kMostWarnings;
    const std::int64_t now = monotonicNs();
    const TimerLimit limit = TimerLimit::of(m_control.timers, m_mapping.guard().header().pid.load(), now);
    if (limit.endNs == TimerLimit::kNever) {
        return {.question = question};
    }
    return {.question = question, .pauseNs = limit.endNs - now, .timer = limit.timerText()};
}

void PauseWatch::open(std::int64_t mostPauseNs) {
    m_beginNs = monotonicNs();
    m_jobLimitNs = m_beginNs + std::min(mostPauseNs, TimerLimit::kNever - m_beginNs);
    m_signalsAtBegin = m_control.pause.urgentSignals.load();
    m_control.pause.limitNs = m_jobLimitNs;
}

void PauseWatch::close() {
    m_beginNs = 0;
    m_control.pause.limitNs = 0;
}

std::string PauseWatch::look() {
    if (!isOpen()) {
        return {};
    }
    const pid_t rank = m_mapping.guard().header().pid.load();
    const TimerLimit own = TimerLimit::of(m_control.timers, rank, m_beginNs);
    m_control.pause.limitNs = std::min(own.endNs, m_jobLimitNs);
    if (monotonicNs() >= own.endNs) {
        return "has " + own.timerText() + " that would expire during the pause";
    }
    if (m_control.pause.urgentSignals.load() != m_signalsAtBegin && !m_getsManySignals) {
        return "has got a signal";
    }
    if (m_control.room.commitIsLimited != 0 &&
        process::CommitRoom::read().freeBytes < process::CommitRoom::chargeOf(rank)) {
        return "runs on a host that is near its commit limit";
    }
    return {};
}

std::string PauseWatch::whyEnded(trace::PauseEnd end) {
    switch (end) {
    case trace::PauseEnd::LongestPause:
        return "its image takes longer than --longest-pause";
    case trace::PauseEnd::Signal:
        return "it has got a signal";
    case trace::PauseEnd::Timer:
        return "a timer of the program would expire during the pause";
    case trace::PauseEnd::Growth:
        return "MPI's threads or the kernel write to its memory, which its fork would have to copy";
    case trace::PauseEnd::EndOfLog:
        return "its log has ended";
    case trace::PauseEnd::None:
    case trace::PauseEnd::Released:
        break;
    }
    return {};
}

} // namespace stopline::agent
