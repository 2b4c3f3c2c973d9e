#include "replay/agent/past/idle_shadow.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/protocol/host/agent_hold.h"

#include <algorithm>
#include <sched.h>
#include <sys/resource.h>
#include <utility>

namespace stopline::agent {

namespace {

/// A shadow's checkpoints inherit its priority, so it gets the lowest one that this user can undo.
void lowerPriority(pid_t pid) {
    constexpr rlim_t kNormalNice = 20;
    rlimit limit{};
    ::getrlimit(RLIMIT_NICE, &limit);
    const sched_param none{};
    ::sched_setscheduler(pid, ::geteuid() == 0 || limit.rlim_cur >= kNormalNice ? SCHED_IDLE : SCHED_BATCH,
                         &none);
}

} // namespace

void IdleShadow::plan(std::uint64_t place) {
    if (std::exchange(m_place, place) != place || !m_plan) {
        m_process.reset();
        m_plan.emplace(place);
    }
}

void IdleShadow::stop() {
    m_process.reset();
    m_plan.reset();
}

bool IdleShadow::awaitsTask() {
    constexpr std::int64_t kCheckpointStartNs = 3'000'000'000;
    if (m_process && m_process->ended() != trace::PastEnd::None) {
        m_process.reset();
        m_awaitsCheckpointUntil = monotonicNs() + kCheckpointStartNs;
    }
    // The next replay may start from the last one's checkpoint.
    const auto isStarting = [](const trace::CheckpointSlot& slot) {
        return slot.state.load() == trace::CheckpointSlot::State::Claimed;
    };
    return m_plan && !m_process &&
           (monotonicNs() > m_awaitsCheckpointUntil || std::ranges::none_of(m_control.slots, isStarting));
}

void IdleShadow::startNext(const ShadowPlan::History& history, const trace::MappingHeader& live,
                           const trace::LogPosition& end) {
    STOPLINE_ASSERT(!m_process, "a rank has one idle shadow at a time");
    const std::optional<ShadowTask> task = m_plan ? m_plan->next(history) : std::nullopt;
    m_process = task ? std::make_unique<ReplayProcess>(live, end) : nullptr;
    if (!task || !m_process->valid()) {
        stop();
        return;
    }
    m_task = *task;
    const bool approaches = m_task.kind == trace::ShadowKind::Approaches;
    trace::ReplayControl& replay = m_process->replay();
    replay.ignoresSends = m_control.replay.ignoresSends;
    replay.laysCheckpoints = m_task.kind;
    replay.lastEvent = m_task.event + (approaches ? 0 : trace::kMostEventsOfCall);
    m_checkpoints.startBefore(*m_process, m_task.event - (approaches ? ShadowPlan::kNearEvents : 0));
    if (m_process->pid() > 0) {
        lowerPriority(m_process->pid());
    }
}

std::uint64_t IdleShadow::neededCopies() const {
    if (!occupiesMemory()) {
        return 0;
    }
    return m_task.kind == trace::ShadowKind::Approaches ? 2 : 1;
}

bool IdleShadow::occupiesMemory() const {
    return m_process && (m_task.kind == trace::ShadowKind::Approaches ||
                         m_process->header().eventCount.load() < m_task.event);
}

} // namespace stopline::agent
