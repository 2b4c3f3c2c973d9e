#include "replay/agent/past/shadow_service.h"

#include <algorithm>

namespace stopline::agent {

void ShadowService::follow(bool isAllowed) {
    if (!m_replays.follower.isWanted() || !isAllowed) {
        m_replays.follower.stop();
    } else if (!m_replays.follower.runs()) {
        const bool fits = 2 * m_budgets.memory().rankBytes() <= m_budgets.usableMemory();
        m_rank.control.refusal = fits ? trace::DataLimit::None : trace::DataLimit::Budget;
        if (auto process = fits ? m_starter.prepare() : nullptr) {
            m_rank.checkpoints.startBefore(m_replays.follower.adopt(std::move(process)),
                                           m_rank.currentEvent());
        }
    }
    m_replays.follower.update(m_log.keptBytes() / 2);
}

void ShadowService::checkForEndlessLoops() {
    m_liveProcessorTime = std::max(m_liveProcessorTime, processorTime(m_rank.livePid()));
    for (ReplayProcess* replay :
         {m_replays.past.build() == 0 ? m_replays.past.process() : nullptr, m_replays.shadow.process()}) {
        if (replay != nullptr) {
            replay->checkForEndlessLoop(m_liveProcessorTime);
        }
    }
}

/// A replay does not repeat the time that the rank has slept or waited for a core.
bool ShadowService::mayHaveLongGaps() const {
    return m_rank.control.everyEvents == 0 && m_liveProcessorTime > ShadowPlan::kLongGapNs;
}

std::uint64_t ShadowService::freeCopies() const {
    const std::uint64_t rank = std::max<std::uint64_t>(m_budgets.memory().rankBytes(), 1);
    const std::uint64_t used = m_rank.checkpointBytes(isLasting) + (m_replays.follower.runs() ? rank : 0);
    return m_budgets.memory().hasAmpleProcesses() &&
                   m_budgets.memory().shortage(3 * rank, m_rank.localRanks).empty()
               ? (std::max(m_budgets.memory().backgroundBytes(), used) - used) / rank
               : 0;
}

void ShadowService::advance() {
    if (!m_replays.shadow.awaitsTask()) {
        return;
    }
    m_budgets.measure();
    m_budgets.enforce();
    ShadowPlan::History history{m_rank.checkpoints.all(), m_rank.currentEvent(),
                                mayHaveLongGaps() ? m_rank.control.lastCallTime.load() : 0};
    history.freeCopies = freeCopies();
    const std::size_t slots = m_budgets.limits().periodic;
    history.freeSlots = slots - std::min(slots, m_rank.checkpoints.all().size());
    m_replays.shadow.startNext(history, m_rank.header(), m_rank.files.flush());
}

} // namespace stopline::agent
