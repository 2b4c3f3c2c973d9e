#include "replay/agent/past/budget_keeper.h"

#include "gdbmi/base/process/host_limits.h"
#include "gdbmi/base/process/shared_block.h"
#include "replay/protocol/host/agent_hold.h"
#include "replay/protocol/wire.h"

#include <algorithm>
#include <utility>

namespace stopline::agent {

BudgetKeeper::BudgetKeeper(LoggedRank& rank, LogBudget& log, RankReplays& replays, RecorderService* recorder,
                           const messages::Config& config)
    : m_rank(rank), m_log(log), m_replays(replays), m_recorder(recorder),
      m_budget(config.data.memoryBytes, rank.localRanks) {
    if (m_rank.use == DataUse::Recent) {
        m_limits.recentNs = config.data.lastNs;
    }
}

void BudgetKeeper::start() {
    constexpr std::uint64_t kCheckpointsPerHost = 512;
    if (m_rank.use == DataUse::Recent) {
        m_recent.emplace(m_rank, m_limits.recentNs);
    }
    m_log.prepareForCheckpoints(m_budget.backgroundBytes());
    m_limits.periodic = std::min<std::size_t>(m_limits.periodic, kCheckpointsPerHost / m_rank.localRanks);
    m_limits.stops = std::clamp<std::size_t>(kCheckpointsPerHost / m_rank.localRanks, 2, m_limits.stops);
    enforce();
}

std::uint64_t BudgetKeeper::usableMemory() const {
    if (m_rank.use == DataUse::Restored) {
        return m_budget.share(); // the debugger has planned the memory, and the images must stay
    }
    if (!m_recent) {
        return m_budget.backgroundBytes();
    }
    process::HostMemory host = m_budget.host();
    host.available += m_budget.replayBytes() * m_rank.localRanks;
    return std::min(m_budget.backgroundBytes(), MemoryGuard::allowance(host) / m_rank.localRanks);
}

void BudgetKeeper::measure(bool routine) {
    const std::uint64_t calls = m_rank.files.end().calls;
    const bool advances = std::exchange(m_measuredCalls, calls) != calls;
    std::vector<pid_t> checkpoints = m_rank.checkpoints.pids();
    std::ranges::copy(m_replays.verifier.checkpoints(), std::back_inserter(checkpoints));
    m_budget.measure(
        {m_rank.livePid(), checkpoints, m_rank.checkpoints.all(), m_replays.tools(), routine && advances});
}

void BudgetKeeper::enforce() {
    if (HistoryService* history = m_recorder != nullptr ? m_recorder->longHistory() : nullptr) {
        feedLongHistory(*history);
        return;
    }
    shareDisk();
    if (m_rank.use == DataUse::Store) {
        return;
    }
    m_log.limit();
    shareMemory();
    if ((m_recent && m_recent->guard.takeAlarm()) || m_budget.measurementIsDue()) {
        measure(true);
        if (m_budget.exhausted()) {
            endReplays("the job was about to exceed " + m_budget.limitName());
        }
        shareMemory();
    }
    if (!keepsHistory(m_rank.control.limit.load())) {
        m_rank.checkpoints.clear();
        m_replays.verifier.limitCheckpoints(0);
    }
    discardLog();
    if (m_recent) {
        watchRecent();
    }
}

/// The local log holds only what the history's writer has not read yet.
void BudgetKeeper::feedLongHistory(HistoryService& history) {
    history.update(m_log.measureBacklogRoom());
    if (m_rank.control.limit.load() == trace::DataLimit::Disk && m_rank.files.canDiscardMore()) {
        m_rank.files.discardAll();
    }
}

/// The program's own files and memory come before the log.
void BudgetKeeper::shareDisk() {
    if (m_rank.replaysStoredLog()) {
        return;
    }
    if (m_log.space().measurementIsDue()) {
        m_log.measure(m_budget.roomBytes());
        releaseHeldFiles();
    }
    m_log.followShare();
    if (m_log.mustDiscardAll()) {
        measure();
        endReplays("there is no room for its data log in " + m_log.space().directory());
        m_rank.files.discardAll();
    }
}

void BudgetKeeper::releaseHeldFiles() {
    if (m_rank.checkpoints.all().empty() || !m_heldFiles.jobNeedsRoom()) {
        return;
    }
    const pid_t live = m_rank.livePid();
    if (m_rank.checkpoints.removeIf(
            [&](pid_t checkpoint) { return m_heldFiles.areHeldBy(checkpoint, live); })) {
        measure();
        endReplays("the job needs the disk space of a file that it has deleted");
    }
}

/// The shadow that follows a rank comes first, then the history, then what only makes moves faster.
void BudgetKeeper::shareMemory() {
    const std::uint64_t rank = m_budget.rankBytes();
    std::uint64_t left = usableMemory();
    if (2 * rank > left) {
        m_replays.follower.stop();
    }
    left -= m_replays.follower.runs() ? rank : 0;
    if (m_replays.shadow.occupiesMemory() &&
        m_rank.checkpointBytes(trace::isHistory) + m_replays.shadow.neededCopies() * rank > left) {
        m_replays.shadow.stop();
    }
    left -= m_replays.shadow.occupiesMemory() ? rank : 0;
    m_rank.control.memoryBytes = m_limits.memoryBytes = left;
    m_rank.control.processes = m_limits.processes = m_budget.backgroundProcesses();
    m_limits.replaysAlone = m_rank.control.alone != 0;
    m_limits.sparesDestination = m_replays.needDestination();
    m_limits.firstLogByte = m_log.firstByte();
    m_limits.currentEvent = m_rank.currentEvent();
    m_rank.checkpoints.update(m_limits);
    left -=
        m_replays.verifier.limitCheckpoints(left - std::min(left, m_rank.checkpointBytes(trace::isHistory)));
    m_rank.control.spareBytes = m_rank.use != DataUse::Recent && m_budget.hasAmpleProcesses()
                                    ? left - std::min(left, m_rank.checkpointBytes())
                                    : 0;
    constexpr std::uint64_t kCopiesForInterim = 6; // with fewer, it would displace the history
    m_rank.control.copies.allowsInterim = m_rank.use == DataUse::Rewind && m_budget.hasAmpleProcesses() &&
                                          m_limits.memoryBytes >= kCopiesForInterim * rank;
    m_rank.control.copies.allowsCompanions = m_budget.allowsCompanions();
    if (m_replays.areInUse()) {
        m_rank.checkpoints.retainAll();
    }
}

void BudgetKeeper::endReplays(const std::string& reason) {
    m_replays.end(reason);
    for (const pid_t replay : m_budget.replays()) {
        ::kill(replay, SIGKILL);
    }
}

void BudgetKeeper::discardLog() {
    if (m_replays.past.session() != nullptr || (m_recorder != nullptr && m_recorder->flight().keeps())) {
        return;
    }
    // A shadow without a ceiling is stuck.
    const bool shadowNeedsLog = m_rank.use == DataUse::Recent && m_replays.follower.runs() &&
                                m_rank.control.logCeiling.load() != UINT64_MAX;
    m_log.discardUnneeded(shadowNeedsLog ? std::optional(m_replays.follower.neededFrom()) : std::nullopt);
}

void BudgetKeeper::watchRecent() {
    m_rank.control.recent.logIsUnused =
        m_rank.checkpoints.all().empty() && !m_replays.follower.runs() ? 1 : 0;
    m_recent->guard.watch(m_budget.replays(), m_budget.replayBytes());
    if (m_rank.control.limit.load() != trace::DataLimit::None || m_rank.header().worldRank.load() < 0) {
        return;
    }
    const std::optional<KeptHistory> kept =
        m_recent->history.look({.checkpoints = m_rank.checkpoints.all(),
                                .now = monotonicNs(),
                                .event = m_limits.currentEvent,
                                .logLength = m_rank.files.end().totalBytes(),
                                .firstLogByte = m_log.firstByte(),
                                .logShare = m_log.keptBytes(),
                                .logWraps = m_rank.files.wraps(),
                                .rankBytes = m_budget.rankBytes(),
                                .needsShadow = m_rank.control.forkHazard.load() != trace::ForkHazard::None,
                                .memoryShare = m_budget.share(),
                                .usableMemory = usableMemory(),
                                .freeMemory = m_budget.available() / m_rank.localRanks,
                                .memoryMargin = MemoryGuard::margin(m_budget.host()) / m_rank.localRanks});
    if (kept) {
        m_rank.sendData({DataHeader::Kind::KeptHistory, 0}, wire::encode(*kept));
    }
}

std::string BudgetKeeper::makeRoom(std::uint64_t bytes, std::uint64_t ranks) {
    if (!m_budget.shortage(bytes, ranks).empty() && m_replays.verifier.cancel()) {
        bytes -= std::min(bytes, m_budget.rankBytes());
    }
    return m_budget.shortage(bytes, ranks);
}

/// The ranks of a host take their checkpoints together, so each assumes that the others ask too.
void BudgetKeeper::answerRoomQuestion() {
    trace::RoomControl& room = m_rank.control.room;
    const std::uint32_t question = room.asked.load();
    if (question == room.answered.load()) {
        return;
    }
    const std::uint64_t charge = process::CommitRoom::chargeOf(m_rank.livePid()) + room.reservedBytes;
    // The rank holds the copies too, until it has forked.
    bool fits =
        process::CommitRoom::read().allows((room.forks * charge + room.reservedBytes) * m_rank.localRanks);
    if (fits && room.copiedBytes != 0) {
        measure();
        fits = m_budget.allowsCopying(room.copiedBytes);
    }
    room.refusal = fits ? trace::DataLimit::None : trace::DataLimit::Fork;
    process::storeAndWake(room.answered, question);
}

} // namespace stopline::agent
