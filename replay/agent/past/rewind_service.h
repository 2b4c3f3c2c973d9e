// Keeps a rank's data log and checkpoints within their budgets, and starts replays for the debugger.
#pragma once

#include "gdbmi/base/process/shared_block.h"
#include "replay/agent/history/history_service.h"
#include "replay/agent/images/flight_service.h"
#include "replay/agent/logs/data_log_files.h"
#include "replay/agent/logs/log_space.h"
#include "replay/agent/logs/recent_contributions.h"
#include "replay/agent/logs/regenerated_contents.h"
#include "replay/agent/logs/regenerator.h"
#include "replay/agent/past/debug_build.h"
#include "replay/agent/past/held_files.h"
#include "replay/agent/past/history_watch.h"
#include "replay/agent/past/idle_shadow.h"
#include "replay/agent/past/memory_guard.h"
#include "replay/agent/past/past_session.h"
#include "replay/agent/past/rewind_budget.h"
#include "replay/agent/past/shadow_follower.h"
#include "replay/agent/seekers/digest_taker.h"
#include "replay/agent/seekers/seeker_process.h"
#include "replay/agent/seekers/verify_service.h"
#include "replay/protocol/commands.h"
#include "replay/protocol/host/agent_mapping.h"

#include <list>

namespace stopline::agent {

class RewindService {
  public:
    /// Null if the configuration asks for no data log, or memory is short. Call it before the rank starts.
    static std::unique_ptr<RewindService> create(Connection& window, Mapping& mapping, const Fields& config,
                                                 const sigset_t& signalMask);
    /// Ends all checkpoints and replays.
    ~RewindService();
    RewindService(const RewindService&) = delete;
    RewindService& operator=(const RewindService&) = delete;

    /// Starts the rank of DataUse::Restored.
    [[nodiscard]] std::optional<FaultText> restore(const Fields& config, pid_t& rank);
    /// Names the libraries that the rank may get from Stopline, before it starts.
    void notePreloaded(const std::vector<std::string>& paths);
    /// Sees every frame before the session does. `live` is the live rank, or 0 after its end.
    void handle(const Frame& frame, pid_t live);
    void update();
    /// The job may stand still for an image, so update() must be called every TimerLimit::kLookMs.
    [[nodiscard]] bool watchesPause() const {
        return (m_longHistory && m_longHistory->watchesPause()) || (m_flight && m_flight->watchesPause());
    }
    void reaped(pid_t pid, int status);
    [[nodiscard]] pollfd wait() const { return m_gdb.wait(); }
    [[nodiscard]] pollfd waitForSeeker() const { return m_seeker.wait(); }
    [[nodiscard]] pollfd waitForDebugBuild() const {
        return m_debugBuild ? m_debugBuild->seeker().wait() : pollfd{-1, 0, 0};
    }
    [[nodiscard]] pollfd waitForVerifier() const {
        return m_digest.busy() ? m_digest.wait() : m_verifier.wait();
    }
    [[nodiscard]] OutputCopy& output() { return m_output; }
    [[nodiscard]] trace::DataControl& control() { return m_control; }
    /// The newest one, or 0.
    [[nodiscard]] pid_t anyCheckpoint() const;
    /// State fields of the live rank.
    [[nodiscard]] Fields progress() const;

  private:
    using Control = process::SharedBlock<trace::DataControl>;
    RewindService(Connection& window, Mapping& mapping, std::unique_ptr<Control> control,
                  const Fields& config, const sigset_t& signalMask);

    [[nodiscard]] bool replaysStoredLog() const {
        return m_use == DataUse::Alone || m_use == DataUse::Restored;
    }
    void keepRecentOnly(TimeNs wantedNs);
    void keepLongHistory(history::RankSettings settings);
    void setBudgets();
    /// For checkpoints and shadows.
    [[nodiscard]] std::uint64_t usableMemory() const;
    void watchRecent();
    void shareDisk();
    void releaseHeldFiles();
    void enforceBudgets();
    void feedLongHistory();
    void measure(bool routine = false);
    void shareMemory();
    void answerRoomQuestion();
    void endReplays(const std::string& reason);
    void limitLog();
    void discardLog();
    void follow();
    [[nodiscard]] std::uint64_t checkpointBytes(bool (*counts)(const trace::CheckpointInfo&) = nullptr) const;
    [[nodiscard]] std::string shortageForPast(std::uint64_t event);
    [[nodiscard]] std::string makeRoom(std::uint64_t bytes, std::uint64_t ranks);
    void search(std::uint64_t number, std::string_view query, pid_t live);
    /// These two complete "rank N ...", and are empty if there is no obstacle.
    [[nodiscard]] std::string whyNoDebugBuild() const;
    [[nodiscard]] std::string selectDebugBuild(const seek::Query& query);
    void updateDebugBuild();
    /// Those of the build that the past process runs.
    [[nodiscard]] CheckpointSet& shownCheckpoints();
    void startPast(std::uint32_t number, const Fields& config, pid_t live);
    void report();
    void obey(const Command& command, pid_t live);
    [[nodiscard]] pid_t sampleOfRank(pid_t live);
    bool startGdb(pid_t live);
    void handlePast(std::string_view bytes, pid_t live);
    void handleData(std::string_view body, pid_t live);
    std::unique_ptr<ReplayProcess> prepareReplay();
    [[nodiscard]] bool mayHaveLongGaps() const;
    /// Copies of the rank that fit beside its lasting checkpoints.
    [[nodiscard]] std::uint64_t freeCopies() const;
    void advanceShadow();
    void listMessages();
    void releaseRegenerated();
    void sendLog();
    void sendData(DataHeader header, std::string_view bytes) {
        m_window.send(Channel::Data, encodeData(header, bytes));
    }

    Connection& m_window;
    Mapping& m_mapping;
    std::unique_ptr<Control> m_block;
    trace::DataControl& m_control;
    DataUse m_use;
    DataLogFiles m_files;
    CheckpointSet m_checkpoints;
    PastGdb m_gdb;
    SeekerProcess m_seeker;
    VerifyService m_verifier;
    DigestTaker m_digest;
    OutputCopy m_output{m_control};
    std::string m_gdbProgram;
    sigset_t m_signalMask;
    std::unique_ptr<DebugBuild> m_debugBuild;
    int m_pastBuild = 0; ///< as in seek::Mark
    std::unique_ptr<PastSession> m_past;
    IdleShadow m_shadow{m_control, m_checkpoints};
    std::list<Regenerator> m_regenerators;
    RegeneratedContents m_regenerated{m_control, m_files};
    ShadowFollower m_follower{m_control, m_files};
    std::optional<FlightService> m_flight;       ///< of DataUse::Recent and DataUse::Rewind
    std::optional<HistoryService> m_longHistory; ///< of DataUse::Recent, in place of its checkpoints

    std::uint64_t m_localRanks;
    RewindBudget m_budget;
    LogSpace m_space;
    HeldFiles m_heldFiles;
    // These three belong to DataUse::Recent.
    std::optional<HistoryWatch> m_history;
    std::optional<MemoryGuard> m_guard;
    std::optional<RecentContributions> m_contributions;
    std::uint64_t m_keptLogBytes = 0;
    std::uint64_t m_measuredCalls = 0;
    std::uint64_t m_movers = 1; ///< ranks of this host in the move under way
    std::int64_t m_destinationUntil =
        0; ///< a search has left a checkpoint that a past process is to start from
    std::int64_t m_liveProcessorTime = 0;
    RetentionLimits m_limits;
    trace::LogPosition m_sent;
    Fields m_lastReport;
    std::string m_lastCheckpoints;
};

} // namespace stopline::agent
