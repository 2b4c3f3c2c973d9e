#include "replay/debugger/job/recorder/hang_clock.h"

#include <poll.h>
#include <unistd.h>
#include <utility>

namespace stopline::replay {

namespace {

bool waitsForReader(int descriptor) {
    pollfd room{descriptor, POLLOUT, 0};
    return ::poll(&room, 1, 0) == 0;
}

} // namespace

std::chrono::milliseconds HangClock::observe(quint64 events) {
    constexpr auto kLongestGap = 3 * kPeriod;
    const std::chrono::milliseconds gap(m_sinceLook.isValid() ? m_sinceLook.elapsed() : 0);
    m_sinceLook.start();
    m_still += gap;
    if (std::exchange(m_events, events) != events || gap > kLongestGap || waitsForReader(STDOUT_FILENO) ||
        waitsForReader(STDERR_FILENO)) {
        restart();
    }
    return m_still;
}

} // namespace stopline::replay
