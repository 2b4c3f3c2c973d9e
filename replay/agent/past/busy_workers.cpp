#include "replay/agent/past/busy_workers.h"

#include "gdbmi/base/process/threads.h"
#include "replay/agent/past/replay_process.h"
#include "replay/protocol/host/agent_hold.h"

#include <algorithm>
#include <ctime>
#include <ratio>

namespace stopline::agent {

namespace {

std::optional<std::int64_t> workNsOf(pid_t process) {
    clockid_t clock{};
    timespec time{};
    return process > 0 && ::clock_getcpuclockid(process, &clock) == 0 && ::clock_gettime(clock, &time) == 0
               ? std::optional(time.tv_sec * std::nano::den + time.tv_nsec)
               : std::nullopt;
}

} // namespace

bool BusyWorkers::remain(pid_t process) {
    constexpr std::int64_t kMostWorkNs = 5 * std::nano::den; // an OpenMP runtime can spin for ever
    constexpr std::int64_t kLeastRestNs = std::nano::den / 4;
    const std::optional<std::int64_t> work = m_done ? std::nullopt : workNsOf(process);
    if (!work) {
        return false;
    }
    if (!m_firstWorkNs || std::ranges::any_of(process::threadsOf(process), [](pid_t thread) {
            return process::ThreadWait::of(thread).call == process::ThreadWait::kNoCall;
        })) {
        m_firstWorkNs = m_firstWorkNs.value_or(*work);
        m_lastBusyNs = monotonicNs();
    }
    m_done = *work - *m_firstWorkNs > kMostWorkNs || monotonicNs() - m_lastBusyNs > kLeastRestNs;
    return !m_done;
}

} // namespace stopline::agent
