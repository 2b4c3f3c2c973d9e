#include "replay/agent/past/history_watch.h"

#include <algorithm>
#include <utility>

namespace stopline::agent {

using trace::CheckpointInfo;

std::optional<KeptHistory> HistoryWatch::look(const State& state) {
    constexpr std::uint64_t kEndOfInit = 2;
    const bool isTooLarge = state.rankBytes * (state.needsShadow ? 2 : 1) > state.usableMemory;
    if (hasSettled(state) && isTooLarge && state.rankBytes > KeptHistory::withGrowth(m_toldRankBytes)) {
        m_toldRankBytes = state.rankBytes;
        KeptHistory report{.cause = KeptHistory::Cause::TooLarge,
                           .rankBytes = state.rankBytes,
                           .memoryShare = state.usableMemory};
        adviseOnMemory(report, 1, state);
        return report;
    }
    std::optional<CheckpointInfo> oldest;
    std::map<TimeNs, TimeNs> seenAt;
    for (const CheckpointInfo& one : state.checkpoints) {
        seenAt[one.time] = m_seenAt.try_emplace(one.time, state.now).first->second;
        if (!oldest && one.event >= kEndOfInit) {
            oldest = one;
        }
    }
    std::optional<KeptHistory> report;
    if (m_oldest && !seenAt.contains(m_oldest->time) && !isTooLarge) {
        const TimeNs left = oldest ? ageOf(*oldest, state) : 0;
        const bool isGap = !oldest;
        if (left < m_wantedNs && (!m_hasToldLoss || (isGap && !m_hasToldGap))) {
            report = describeLoss(*m_oldest, state);
            report->shortestNs = left;
            m_hasToldLoss = true;
            m_hasToldGap = isGap;
        }
    }
    m_oldest = oldest;
    m_seenAt = std::move(seenAt);
    return report;
}

/// Advice for a rank that is still filling its arrays would be too modest.
bool HistoryWatch::hasSettled(const State& state) {
    constexpr TimeNs kSteadyNs = 300'000'000;
    if (state.rankBytes > m_growth.rankBytes + m_growth.rankBytes / 16) {
        m_growth = {.rankBytes = state.rankBytes, .event = state.event, .time = state.now};
    }
    return state.event > m_growth.event && state.now >= m_growth.time + kSteadyNs;
}

/// The agent may have seen the checkpoint late, but it is older than the newest one by their distance.
TimeNs HistoryWatch::ageOf(const CheckpointInfo& checkpoint, const State& state) const {
    const TimeNs distance = state.checkpoints.empty() ? 0 : state.checkpoints.back().time - checkpoint.time;
    return std::max(state.now - m_seenAt.at(checkpoint.time), distance);
}

KeptHistory HistoryWatch::describeLoss(const CheckpointInfo& dropped, const State& state) const {
    constexpr double kNsPerSecond = 1e9;
    // CheckpointSchedule waits up to so long after a checkpoint of a rank that rewrites its memory.
    constexpr double kPeriodNsPerByte = 60;
    constexpr double kLogMargin = 1.5;
    const std::uint64_t position = dropped.position.totalBytes();
    KeptHistory report{.cause = position < state.firstLogByte ? KeptHistory::Cause::Log
                                                              : KeptHistory::Cause::Memory,
                       .longestNs = std::max<TimeNs>(ageOf(dropped, state), 1),
                       .rankBytes = state.rankBytes,
                       .logShare = state.logShare,
                       .memoryShare = state.usableMemory};
    const double bytesPerNs =
        double(state.logLength - std::min(state.logLength, position)) / double(report.longestNs);
    report.logBytesPerSecond = std::uint64_t(bytesPerNs * kNsPerSecond);

    // Checkpoints are kept half of the wanted time apart, so the oldest is up to that much older than wanted.
    const double periodNs = kPeriodNsPerByte * double(state.rankBytes);
    const auto log = std::uint64_t(bytesPerNs * (1.5 * double(m_wantedNs) + periodNs) * kLogMargin);
    if (log > state.logShare || report.cause == KeptHistory::Cause::Log) {
        const std::uint64_t streams = state.logWraps ? trace::kDataStreams : 1;
        report.neededLog = std::max(log, 2 * state.logShare) * streams * m_localRanks;
    }
    constexpr std::uint64_t kKeptCheckpoints = 5;
    adviseOnMemory(report, kKeptCheckpoints, state);
    return report;
}

void HistoryWatch::adviseOnMemory(KeptHistory& report, std::uint64_t checkpoints, const State& state) const {
    const std::uint64_t copies = checkpoints + (state.needsShadow ? 1 : 0);
    const std::uint64_t needed = copies * KeptHistory::withGrowth(state.rankBytes);
    if (needed > state.memoryShare) {
        report.neededCheckpointMemory = needed * m_localRanks;
    }
    // The copies must fit into half of the memory that is free beside them.
    const std::uint64_t free = 3 * needed + state.memoryMargin;
    if (free > state.freeMemory) {
        report.missingMemory = (free - state.freeMemory) * m_localRanks;
    }
}

} // namespace stopline::agent
