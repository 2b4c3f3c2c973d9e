#include "tracelib/preload/rank/process/rank.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <sched.h>
#include <unistd.h>

namespace stopline::preload {

constinit Rank rank{};

static constinit std::atomic<bool> spinLock{false};

void RankLock::take() {
    for (unsigned spins = 0; spinLock.exchange(true, std::memory_order_acquire); ++spins) {
        while (spinLock.load(std::memory_order_relaxed)) {
            if (++spins > 100) {
                sched_yield();
            }
        }
    }
}

void RankLock::give() {
    spinLock.store(false, std::memory_order_release);
}

void setState(trace::RankState state) {
    if (isDisplaced()) {
        return;
    }
    const int savedErrno = errno;
    rank.header->state.store(static_cast<std::uint32_t>(state), std::memory_order_release);
    rank.header->stateSequence.fetch_add(1, std::memory_order_acq_rel);
    futexWake(rank.header->stateSequence);
    if (rank.replays()) { // the agent has no thread that watches the state of a past process
        kernel(SYS_kill, rank.dataControl->agent, SIGCHLD);
    }
    errno = savedErrno;
}

bool isDisplaced() {
    return rank.phase == Phase::Outside && !rank.replays() &&
           rank.header->pid.load(std::memory_order_acquire) != rank.pid;
}

void endDataLog(trace::DataLimit limit) {
    if (auto none = trace::DataLimit::None; rank.logMode == LogMode::Log) {
        rank.dataControl->limit.compare_exchange_strong(none, limit);
    }
}

void complain(const char* what, int error) {
    static const char* last = nullptr;
    if (last == what) {
        return;
    }
    last = what;
    char line[512];
    char reason[64];
    const int length =
        error == 0 ? std::snprintf(line, sizeof line, "stopline: %s; this process is not traced\n", what)
                   : std::snprintf(line, sizeof line, "stopline: %s (error %d: %s)\n", what, error,
                                   strerror_r(error, reason, sizeof reason));
    if (length > 0 && write(STDERR_FILENO, line, static_cast<std::size_t>(length)) < 0) {
        return; // nobody to tell
    }
}

} // namespace stopline::preload
