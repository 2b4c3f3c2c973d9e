#include "replay/agent/past/log_budget.h"

#include <algorithm>
#include <cstdlib>
#include <unistd.h>

namespace stopline::agent {

namespace {

std::string logDirectory(const messages::Config& config) {
    const char* temporary = std::getenv("TMPDIR");
    if (!config.data.directory.empty()) {
        return config.data.directory;
    }
    if (temporary != nullptr && ::access(temporary, W_OK) == 0) {
        return temporary;
    }
    return ::access("/var/tmp", W_OK) == 0 ? "/var/tmp" : "/tmp"; // /tmp is often in memory
}

} // namespace

LogBudget::LogBudget(LoggedRank& rank, const messages::Config& config)
    : m_rank(rank), m_space(logDirectory(config), config.data.diskBytes, rank.localRanks) {
    if (m_rank.use != DataUse::Alone) {
        m_rank.files.create(m_space.directory());
    }
}

void LogBudget::prepareForCheckpoints(std::uint64_t memoryBytes) {
    m_keptBytes = m_rank.replaysStoredLog() || m_rank.use == DataUse::Store
                      ? UINT64_MAX
                      : m_rank.files.fitInto(m_space.share());
    if (m_rank.use == DataUse::Rewind ||
        m_rank.use == DataUse::Recent) { // the others read their logs back at once
        m_rank.files.offerLargeChunks(std::min(memoryBytes / 32, m_keptBytes / 4));
    }
    m_rank.control.logStep = m_keptBytes / 4;
    m_rank.control.logCeiling = UINT64_MAX;
}

/// Without a budget of memory, the rank forks only for a cut.
void LogBudget::prepareForLongHistory() {
    constexpr std::uint64_t kNever = UINT64_MAX / 2;
    m_keptBytes = m_rank.files.fitInto(m_space.share());
    m_rank.control.everyEvents = m_rank.control.logStep = m_rank.control.logCeiling = kNever;
    // The log is discarded before it would reach the disk.
    for (trace::StreamRing& ring : m_rank.control.streams) {
        ring.route.refuseDirect();
    }
}

void LogBudget::measure(std::uint64_t memoryRoom) {
    m_space.measure(m_rank.files.diskBytes(), memoryRoom);
    if (m_space.shortage() != 0 && m_rank.control.limit.load() == trace::DataLimit::None) {
        m_rank.files.fail(m_space.shortage());
    }
}

void LogBudget::followShare() {
    if (m_rank.use != DataUse::Store &&
        !m_rank.files.wraps()) { // a recorder empties the files as it fetches them
        m_keptBytes = m_space.share();
        m_rank.control.logStep = m_keptBytes / 4;
    }
}

bool LogBudget::mustDiscardAll() const {
    return (m_space.shortage() != 0 || m_rank.control.limit.load() == trace::DataLimit::Disk) &&
           m_rank.files.canDiscardMore();
}

void LogBudget::limit() {
    if (m_rank.use == DataUse::Recent && !m_rank.checkpoints.all().empty()) {
        m_firstByte = std::max(m_firstByte, m_rank.checkpoints.all().front().position.totalBytes());
    }
    const std::uint64_t length = m_rank.files.end().totalBytes();
    if (length <= m_keptBytes || (!m_rank.files.wraps() && m_rank.files.diskBytes() <= m_space.share())) {
        return;
    }
    std::uint64_t first = length - m_keptBytes;
    // Under a debugger, the last call stays reachable even if it has received a few times the budget.
    constexpr std::uint64_t kMostExcess = 4;
    const auto last = nearestCheckpoint(m_rank.checkpoints.all(), m_rank.currentEvent() - 1);
    if (last && m_rank.use != DataUse::Recent && !m_rank.files.wraps() &&
        m_rank.control.refusal.load() == trace::DataLimit::None) {
        const std::uint64_t needed = m_rank.checkpoints.all()[*last].position.totalBytes();
        first = length - needed <= kMostExcess * m_keptBytes ? std::min(first, needed) : first;
    }
    m_firstByte = std::max(m_firstByte, first);
}

void LogBudget::discardUnneeded(const std::optional<trace::LogPosition>& alsoNeeded) {
    const bool ended = !keepsHistory(m_rank.control.limit.load());
    // Below the budget nothing is discarded: a checkpoint that is being forked may still need it.
    if (m_rank.replaysStoredLog() || (!ended && m_firstByte == 0)) {
        return;
    }
    trace::LogPosition first = m_rank.files.end();
    const auto keepFrom = [&first](const trace::LogPosition& needed) {
        for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
            first.bytes[stream] = std::min(first.bytes[stream], needed.bytes[stream]);
        }
    };
    for (const trace::CheckpointSlot& slot : m_rank.control.slots) {
        if (slot.state.load() != trace::CheckpointSlot::State::Free &&
            slot.info.position.totalBytes() >= m_firstByte) {
            keepFrom(slot.info.position);
        }
    }
    if (alsoNeeded) {
        keepFrom(*alsoNeeded);
    }
    m_rank.files.discardBefore(first);
}

std::uint64_t LogBudget::measureBacklogRoom() {
    if (m_space.measurementIsDue()) {
        m_space.measure(m_rank.files.diskBytes(), UINT64_MAX);
    }
    return std::min(m_keptBytes, m_space.share());
}

} // namespace stopline::agent
