#include "replay/seeker/mechanisms/probe/blockage_watch.h"

#include <algorithm>
#include <sys/syscall.h>

namespace stopline::seek {

namespace {

bool isEndlessWait(const process::ThreadWait& wait) {
    constexpr std::size_t kTimeoutOfPoll = 2;
    return (wait.call == SYS_futex && !wait.isTimedFutexWait()) ||
           (wait.call == SYS_ppoll && wait.arguments[kTimeoutOfPoll] == 0);
}

} // namespace

bool BlockageWatch::isBlocked() {
    constexpr std::chrono::milliseconds kBetweenLooks{100};
    constexpr int kEnoughLooks = 10;
    const auto now = std::chrono::steady_clock::now();
    if (now - m_lastLook < kBetweenLooks) {
        return false;
    }
    m_lastLook = now;
    std::vector<process::ThreadWait> waits;
    std::ranges::transform(process::threadsOf(m_probe), std::back_inserter(waits), &process::ThreadWait::of);
    const bool stays = !waits.empty() && waits == m_waits && std::ranges::all_of(waits, isEndlessWait);
    m_equalLooks = stays ? m_equalLooks + 1 : 0;
    m_waits = std::move(waits);
    return m_equalLooks >= kEnoughLooks;
}

} // namespace stopline::seek
