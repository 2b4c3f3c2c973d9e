#include "replay/seeker/mechanisms/probe/polling_watch.h"

#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/process/threads.h"
#include "replay/seeker/mechanisms/probe/window_regions.h"

#include <algorithm>
#include <ctime>
#include <utility>

namespace stopline::seek {

/// That of the interval between the checkpoints around the segment, or else of the whole rank.
std::chrono::nanoseconds PollingWatch::longestLiveTime() const {
    std::int64_t before = INT64_MIN;
    std::int64_t after = INT64_MAX;
    const auto note = [&](const trace::CheckpointSlot& slot) {
        if (slot.state.load() == trace::CheckpointSlot::State::Ready && slot.info.replayed == 0) {
            before = slot.info.position.calls < m_calls ? std::max(before, slot.info.time) : before;
            after = slot.info.position.calls > m_calls ? std::min(after, slot.info.time) : after;
        }
    };
    std::ranges::for_each(m_inquiry.control.slots, note);
    std::ranges::for_each(m_inquiry.control.ends, note);
    if (before != INT64_MIN && after != INT64_MAX) {
        return std::chrono::nanoseconds(after - before);
    }
    clockid_t clock = 0;
    timespec used{};
    const bool isKnown = m_inquiry.context.live > 0 &&
                         ::clock_getcpuclockid(m_inquiry.context.live, &clock) == 0 &&
                         ::clock_gettime(clock, &used) == 0;
    return isKnown ? std::chrono::seconds(used.tv_sec + 1) : std::chrono::hours(1);
}

void PollingWatch::look(int pid, std::uint64_t calls) {
    constexpr std::chrono::seconds kPatience{4};
    const int slowdown = m_isNative ? 4 : 100;
    const auto now = std::chrono::steady_clock::now();
    const bool hasMoved = std::exchange(m_calls, calls) != calls;
    if (!hasMoved && now < m_nextLook) {
        return;
    }
    m_nextLook = now + std::chrono::seconds(1);
    if (hasMoved) {
        m_since.reset();
        return;
    }
    const std::int64_t queuedNs = process::SchedulerTimes::of(pid).queuedNs;
    const std::chrono::nanoseconds own = now.time_since_epoch() - std::chrono::nanoseconds(queuedNs);
    m_since = m_since.value_or(own);
    if (own - *m_since > kPatience + slowdown * longestLiveTime() &&
        std::ranges::any_of(windowRegionsOf(process::ProcessMemory(pid)), [](const trace::WindowRegion& one) {
            return one.window != 0 && one.flavor == trace::WindowFlavor::Shared;
        })) {
        throw SearchError("stays in a loop after event " + std::to_string(m_inquiry.event) +
                          " that it left in the live run; it may poll a shared window without MPI_Win_sync");
    }
}

} // namespace stopline::seek
