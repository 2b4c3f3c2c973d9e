#pragma once

#include "gdbmi/base/process/shared_block.h"
#include "replay/agent/connection/agent_connection.h"
#include "replay/agent/history/log_writer.h"
#include "replay/agent/history/pause_watch.h"
#include "replay/agent/history/set_image.h"
#include "replay/agent/plans/common_ticks.h"
#include "replay/protocol/host/agent_hold.h"
#include "replay/protocol/host/agent_mapping.h"
#include "tracelib/files/disk_flag.h"

#include <deque>

namespace stopline::agent {

/// The agent's part of a long history: it makes the cuts that the recorder orders, and feeds the log writer.
/// It never touches the history's disk itself. RecorderService owns it. The objects that the constructor gets
/// must outlive it. See resources/docs/internals/history.md.
class HistoryService {
  public:
    /// Call it before the rank starts.
    HistoryService(history::RankSettings settings, Connection& recorder, Mapping& mapping,
                   trace::DataControl& control, DataLogFiles& files, const OwnLibraries& libraries);
    /// Has the writer store the rest of the log.
    ~HistoryService();
    HistoryService(const HistoryService&) = delete;
    HistoryService& operator=(const HistoryService&) = delete;

    void obey(const history::Order& order);
    /// Gives the set up if the rank stands still, and waits until its threads run again.
    void endPause();
    [[nodiscard]] bool watchesPause() const { return m_pauseWatch.isOpen(); }
    /// The job may be about to end, so the log must go to the disk now.
    void storeLog();
    /// The local log may grow to `mostBacklogBytes` while the writer falls behind.
    void update(std::uint64_t mostBacklogBytes);
    void reaped(pid_t pid, int status);

  private:
    using Cut = history::RankReport::Cut;

    void feedWriter();
    void passFlushes();
    void ringWriter();
    void noteActivity();
    void askForLastBlock();
    void watchLog(std::uint64_t mostBacklogBytes);
    void discardReadLog(const trace::LogPosition& read, std::uint64_t mostBacklogBytes);
    void watchDisk();
    void watchPause();
    void advanceCut();
    void startImage();
    /// Ends the forks, and lets the rank go on.
    void release();
    void failCut(const std::string& why);
    void endLog(const std::string& why);
    void report();
    [[nodiscard]] std::int64_t now() const { return monotonicNs() - m_settings.originNs; }

    history::RankSettings m_settings;
    Connection& m_recorder;
    Mapping& m_mapping;
    trace::DataControl& m_control;
    DataLogFiles& m_files;
    const OwnLibraries& m_libraries;
    files::DiskFlag m_holdsLog;
    files::DiskFlag m_needsRoom;
    process::SharedBlock<LogWriterControl> m_shared{"stopline-history"};
    std::optional<WriterProcess> m_logWriter;
    std::optional<SetImage> m_image;
    PauseWatch m_pauseWatch{m_control, m_mapping};
    history::Order m_order; ///< of the latest cut
    history::RankReport m_report;
    history::RankReport m_told;
    CommonTicks m_feedTicks{std::chrono::milliseconds(200)};
    std::deque<FlushedLog> m_flushes; ///< These wait for room in the writer's queue.
    bool m_countsActivity = true;
    std::uint64_t m_discardedBytes = 0;
    std::uint64_t m_seenEvent = 0;
    std::int64_t m_reportTime = 0;
    std::int64_t m_diskLookTime = 0;
    std::int64_t m_forkTime = 0; ///< When the rank was seen to have forked, or zero if it has not.
};

} // namespace stopline::agent
