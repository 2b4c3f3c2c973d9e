#include "replay/agent/past/shadow_follower.h"

#include "gdbmi/base/process/shared_block.h"
#include "replay/protocol/host/agent_hold.h"
#include "tracelib/format/control/timeout_report.h"

#include <utility>

namespace stopline::agent {

bool ShadowFollower::isWanted() const {
    return m_control.forkHazard.load() != trace::ForkHazard::None && m_control.interval != 0 &&
           m_control.limit.load() == trace::DataLimit::None && !m_over;
}

ReplayProcess& ShadowFollower::adopt(std::unique_ptr<ReplayProcess> process) {
    m_process = std::move(process);
    m_process->replay().follows = 1;
    m_progressTime = monotonicNs();
    return *m_process;
}

void ShadowFollower::stop() {
    m_process.reset();
    if (m_control.forkHazard.load() != trace::ForkHazard::None) {
        m_control.logCeiling = UINT64_MAX;
    }
}

void ShadowFollower::reaped(pid_t pid, int status) {
    if (m_process) {
        m_process->reaped(pid, status);
    }
}

void ShadowFollower::update(std::uint64_t lead) {
    constexpr std::int64_t kFeedIntervalNs = 100'000'000;
    constexpr std::int64_t kPatienceNs = 10'000'000'000;
    if (!m_process) {
        stop(); // the rank has set a ceiling itself
        return;
    }
    trace::ReplayControl& replay = m_process->replay();
    if (const trace::PastEnd ended = m_process->ended(); ended != trace::PastEnd::None) {
        m_over = true;
        m_failure = reasonOf(replay) + (ended == trace::PastEnd::Present ? " beyond the end of its log" : "");
        stop();
        return;
    }
    const bool waits = replay.awaitsLog.load() != 0;
    if (const std::uint64_t calls = replay.calls.load(); std::exchange(m_calls, calls) != calls || waits) {
        m_progressTime = monotonicNs();
    }
    if (waits) {
        m_replayedBytes = replay.end.totalBytes();
        if (m_replayedBytes >= m_passed[1].totalBytes() + lead / 8) {
            m_passed[0] = std::exchange(m_passed[1], replay.end);
        }
        if (const trace::LogPosition end = m_files.end();
            end.calls > replay.end.calls &&
            (end.totalBytes() > m_replayedBytes + lead / 4 || monotonicNs() > m_feedTime + kFeedIntervalNs)) {
            m_feedTime = monotonicNs();
            replay.end = m_files.flush();
            process::storeAndWake(replay.awaitsLog, 0);
        }
    }
    // A shadow that is stuck must not hold up the job.
    const bool isStuck = monotonicNs() > m_progressTime + kPatienceNs;
    if (isStuck && m_files.end().totalBytes() > m_control.logCeiling.load()) {
        trace::reportTimeout("a shadow");
    }
    m_control.logCeiling = isStuck ? UINT64_MAX : m_replayedBytes + lead;
}

} // namespace stopline::agent
