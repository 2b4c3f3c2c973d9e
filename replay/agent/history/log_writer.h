#pragma once

#include "replay/agent/history/writer_process.h"
#include "replay/agent/ledger/message_accounts.h"
#include "replay/agent/logs/data_log_files.h"
#include "replay/agent/plans/common_ticks.h"
#include "replay/protocol/history/history_protocol.h"
#include "replay/protocol/history/log_packer.h"

namespace stopline::agent {

/// The rank's local files were written up to a position at some time since the job's start.
struct FlushedLog {
    std::int64_t timeNs = 0;
    trace::LogPosition position;
};

/// Shared by the agent (A) and its log writer (W).
struct LogWriterControl {
    static constexpr std::uint64_t kFlushes = 64;

    std::atomic<std::uint32_t> bell; // A: futex word; it grows after each change below
    /// A: This is a queue. The agent takes the times, because a slow disk can hold the writer up.
    FlushedLog flushes[kFlushes];
    FlushedLog lastFlush;                    // A: With isLast, it follows the queue unless its time is 0.
    std::atomic<std::uint64_t> givenFlushes; // A
    std::atomic<std::uint64_t> takenFlushes; // W
    std::atomic<std::uint32_t> readableCut;  // A: All ranks have stored their counts for it.
    std::atomic<std::uint32_t>
        storeRequests;                       // A: counts the times that the log is needed on the disk at once
    std::atomic<std::uint32_t> abandonedCut; // A
    std::atomic<std::uint32_t> isLast;       // A: 1: the writer stores the rest, and exits

    std::atomic<std::uint64_t> readBytes[trace::kDataStreams]; // W: the local files can go up to here
    std::atomic<std::uint32_t> storedCut;                      // W: It has stored its own counts.
    std::atomic<std::uint32_t> countedCut;  // W: it has stored its own counts, and knows those of all ranks
    std::atomic<std::uint32_t> logSet;      // W
    std::atomic<std::uint64_t> storedBytes; // W
    WriterFailure failure;
};

static_assert(std::atomic<std::uint64_t>::is_always_lock_free, "two processes share these atomics");

/// Runs in a WriterProcess. It packs the rank's log into the history, counts its messages, and tells the rank
/// which of them cross a cut. It lives in the writer's process. The control blocks and the files must outlive
/// it. See resources/docs/internals/history.md.
class LogWriter {
  public:
    LogWriter(history::RankSettings settings, LogWriterControl& control, trace::HistoryControl& library,
              const DataLogFiles& files);

    /// Returns after LogWriterControl::isLast. Throws HistoryError.
    void run();

  private:
    void takeNewLog();
    void takeFlush(const FlushedLog& flushed);
    void readUpTo(const trace::LogPosition& end);
    void readCalls(std::uint64_t end);
    void take(const trace::CallRecord& record);
    void mark();
    void cut(std::uint32_t number, const trace::LogPosition& at);
    void readCounts();
    void publishOwed();
    void storeBlock();
    [[nodiscard]] bool awaitsCounts() const { return m_library.settledCut.load() != m_cut; }

    history::RankSettings m_settings;
    LogWriterControl& m_control;
    trace::HistoryControl& m_library;
    const DataLogFiles& m_files;
    std::optional<history::LogPacker> m_packer; ///< It exists from the first cut on.
    history::MessageAccounts m_accounts;
    history::LogMark m_read; ///< The end of the part that has been read.
    history::LogMark m_marked;
    CommonTicks m_storeTicks{std::chrono::seconds(5)};
    std::uint32_t m_storeRequests = 0;

    std::uint32_t m_cut = 0;
    std::int64_t m_cutTime = 0;
    std::uint64_t m_logBytes = 0;
};

} // namespace stopline::agent
