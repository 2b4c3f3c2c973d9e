#include "replay/seeker/mechanisms/search/stops/worker_stop.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <algorithm>
#include <cstring>
#include <utility>

namespace stopline::seek {

std::uint64_t WorkerStop::boundAt(std::uint64_t segment) const {
    const auto probe = m_search.replays().reach({segment});
    const std::uint64_t beside = std::min(probe->callsBesideThreads(), segment);
    if (beside == 0 || !probe->settleThreads()) {
        return segment;
    }
    const auto isBehind = [&](const Cell& counter) {
        std::uint32_t atStop = 0;
        std::memcpy(&atStop, counter.bytes.data(), std::min(sizeof atStop, counter.bytes.size()));
        return static_cast<std::int32_t>(probe->memory().word(counter.address, sizeof atStop) - atStop) < 0;
    };
    const bool comesLater = probe->tracee().hasThread(m_stop.thread.pointer) &&
                            std::ranges::any_of(m_stop.state.counters, isBehind);
    return comesLater ? segment : segment - beside;
}

std::optional<std::uint64_t> WorkerStop::earlierSegment() const {
    Wanted visits{{{m_stop.pc}}};
    visits.observed.thread = m_stop.thread.pointer;
    std::uint64_t bound = 0;
    for (Window window : m_search.windowsBefore({m_calls})) {
        bound = std::max(bound, boundAt(window.to.calls));
        if (bound >= window.to.calls) {
            break;
        }
        if (window.from.at.calls < bound) {
            window.from = Position::on({bound});
        }
        if (const auto found = m_search.lastIn(window, visits)) {
            return found->moment().calls;
        }
    }
    return std::nullopt;
}

bool WorkerStop::existsInLastSegment() const {
    const auto probe = m_search.replays().reach({m_calls});
    probe->settleThreads();
    probe->holdCallsForThreads(true);
    probe->replay().probe.beforeCall = m_calls + 1;
    Resumption how;
    how.follow = m_stop.thread.pointer;
    return probe->tracee().hasThread(how.follow) || probe->run(how).kind == Trap::Kind::Followed;
}

bool WorkerStop::crashesBefore(std::uint64_t segment) const {
    const auto probe = m_search.replays().reach({segment});
    return probe->callsBesideThreads() != 0 && probe->settleThreads() &&
           probe->tracee().hasCrashed(m_stop.thread.pointer);
}

std::uint64_t WorkerStop::segmentOfCrash() const {
    const std::uint64_t oldest = m_search.replays().roots().front().firstSegment;
    std::uint64_t early = m_calls;
    std::uint64_t late = m_calls + 1;
    for (std::uint64_t stride = 1; crashesBefore(early); stride *= 2) {
        if (early <= oldest) {
            return m_calls;
        }
        late = std::exchange(early, early - std::min(stride, early - oldest));
    }
    while (late - early > 1) {
        const std::uint64_t middle = early + (late - early) / 2;
        (crashesBefore(middle) ? late : early) = middle;
    }
    STOPLINE_ASSERT(early <= m_calls, "a thread gets no further in the live rank than in a probe");
    return early;
}

} // namespace stopline::seek
