#include "replay/debugger/job/recorder/image_queue.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <algorithm>
#include <map>
#include <span>

namespace stopline::replay {

void ImageQueue::add(RankId rank, const QString& host, bool hasFinalState, std::uint64_t checkpoints) {
    m_entries.push_back(
        {.rank = rank, .host = host, .awaitsFinalState = hasFinalState, .checkpoints = checkpoints});
}

std::optional<ImageQueue::Item> ImageQueue::take() {
    std::span<Entry> eligible = m_entries;
    if (!m_jobGoesOn && !m_entries.empty() && !m_entries.front().isDone()) {
        eligible = eligible.first(1);
    }
    std::map<QString, int> writers;
    for (const Entry& entry : m_entries) {
        writers[entry.host] += entry.isWriting ? 1 : 0;
    }
    const bool ranksWait = m_jobGoesOn && hasFinalStates();
    Entry* next = nullptr;
    for (Entry& entry : eligible) {
        const bool canStart = !entry.isWriting && !entry.isDone() && writers[entry.host] < kWritersPerHost &&
                              (entry.awaitsFinalState || !ranksWait);
        if (canStart && (next == nullptr || entry.stage() < next->stage())) {
            next = &entry;
        }
    }
    if (next == nullptr || m_isClosed) {
        return std::nullopt;
    }
    next->isWriting = true;
    return Item{.rank = next->rank,
                .request = {.finalState = next->awaitsFinalState,
                            .checkpoint = next->nextCheckpoint,
                            .order = std::uint64_t(next - m_entries.data()),
                            .age = next->stored}};
}

ImageQueue::Entry& ImageQueue::entryOf(RankId rank) {
    const auto entry = std::ranges::find(m_entries, rank, &Entry::rank);
    STOPLINE_ASSERT(entry != m_entries.end(), "only ranks of the queue are saved");
    return *entry;
}

void ImageQueue::finish(RankId rank, bool stored) {
    Entry& entry = entryOf(rank);
    STOPLINE_ASSERT(entry.isWriting, "an image finishes once");
    entry.isWriting = false;
    entry.stored += stored ? 1 : 0;
    if (!std::exchange(entry.awaitsFinalState, false)) {
        entry.nextCheckpoint = stored ? entry.nextCheckpoint + 1 : entry.checkpoints;
    }
}

void ImageQueue::drop(RankId rank) {
    Entry& entry = entryOf(rank);
    entry.awaitsFinalState = false;
    entry.nextCheckpoint = entry.checkpoints;
}

bool ImageQueue::hasFinalStates() const {
    return std::ranges::any_of(m_entries, [this](const Entry& entry) {
        return entry.awaitsFinalState && (entry.isWriting || !m_isClosed);
    });
}

bool ImageQueue::isEmpty() const {
    return m_isClosed ? std::ranges::none_of(m_entries, &Entry::isWriting)
                      : std::ranges::all_of(m_entries, &Entry::isDone);
}

std::vector<RankId> ImageQueue::savedRanks() const {
    std::vector<RankId> ranks;
    for (const Entry& entry : m_entries) {
        if (entry.stored != 0) {
            ranks.push_back(entry.rank);
        }
    }
    return ranks;
}

} // namespace stopline::replay
