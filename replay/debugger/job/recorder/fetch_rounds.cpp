#include "replay/debugger/job/recorder/fetch_rounds.h"

#include <algorithm>
#include <ctime>
#include <utility>

namespace stopline::replay {

namespace {

/// Batches are at least this far apart. However busy the recorder is, it fetches one rank in this time.
constexpr std::chrono::milliseconds kFetchStep{5};

std::chrono::microseconds processorTimeOfThread() {
    timespec now{};
    ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
    return std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::seconds(now.tv_sec) +
                                                                 std::chrono::nanoseconds(now.tv_nsec));
}

} // namespace

FetchRounds::FetchRounds(Fetch fetch) : m_fetch(std::move(fetch)) {
    m_timer.callOnTimeout([this] { fetchBatch(); });
}

void FetchRounds::start(std::size_t jobSize) {
    m_jobSize = std::max<std::size_t>(jobSize, 1);
    m_workBefore = processorTimeOfThread();
    m_timer.start(restAfter({}));
}

std::chrono::milliseconds FetchRounds::restAfter(const Batch& batch) const {
    constexpr int kTimePerWork = 11;
    const auto ranks = std::int64_t(std::max<std::size_t>(batch.ranks, 1));
    const std::chrono::milliseconds shareOfPeriod = m_period * ranks / std::int64_t(m_jobSize);
    const auto forWork = std::chrono::ceil<std::chrono::milliseconds>(kTimePerWork * batch.work);
    return std::max({kFetchStep, shareOfPeriod, std::min(forWork, kFetchStep * ranks)});
}

void FetchRounds::fetchBatch() {
    const auto wanted = std::size_t((kFetchStep * std::int64_t(m_jobSize - 1)) / m_period) + 1;
    const std::chrono::microseconds workNow = processorTimeOfThread();
    Batch batch{.work = workNow - std::exchange(m_workBefore, workNow)};
    for (std::size_t tried = 0; tried < m_ranks.size(); ++tried) {
        if (m_next == m_ranks.end()) {
            m_next = m_ranks.begin();
        }
        const auto& [host, rank] = *m_next++;
        batch.ranks += m_fetch(rank) ? 1 : 0;
        const bool endsHost = m_next == m_ranks.end() || m_next->first != host;
        if (batch.ranks >= wanted && (wanted == 1 || endsHost)) {
            break;
        }
    }
    m_timer.setInterval(restAfter(batch));
}

} // namespace stopline::replay
