#pragma once

#include "replay/agent/past/domino_service.h"
#include "replay/agent/past/log_upload.h"
#include "replay/agent/past/past_service.h"
#include "replay/agent/past/query_service.h"
#include "replay/agent/plans/common_ticks.h"
#include "replay/agent/seekers/digest_taker.h"

namespace stopline::agent {

/// Everything that an agent does with its rank's data log. The agent's Session owns it, and creates a new one
/// for each process of the rank. It only assembles the parts that the DataUse needs, and hands them frames,
/// ended children and turns of the event loop. Each part refers only to parts that are declared before it.
class RewindService {
  public:
    /// Null if the configuration asks for no data log, or memory is short. Call it before the rank starts.
    static std::unique_ptr<RewindService> create(Connection& window, Mapping& mapping,
                                                 const messages::Config& config, const sigset_t& signalMask);
    /// Ends all checkpoints and replays.
    ~RewindService();
    RewindService(const RewindService&) = delete;
    RewindService& operator=(const RewindService&) = delete;

    /// Starts the rank of DataUse::Restored.
    [[nodiscard]] std::optional<FaultText> restore(const messages::Config& config, pid_t& rank);
    /// Names the libraries that the rank may get from Stopline, before it starts.
    void notePreloaded(const std::vector<std::string>& paths);
    /// Call it when gdb has stopped the rank. The user may now rebuild a library that the rank has loaded
    /// late.
    void holdLibraries(pid_t live);
    /// Sees every frame before the session does. `live` is the live rank, or 0 after its end.
    void handle(const Frame& frame, pid_t live);
    void update(Report report = Report::Exact);
    /// The job may stand still for an image, so update() must be called every TimerLimit::kLookMs.
    [[nodiscard]] bool watchesPause() const { return m_recorder && m_recorder->watchesPause(); }
    void reaped(pid_t pid, int status);
    [[nodiscard]] pollfd wait() const { return m_replays.past.gdb().wait(); }
    [[nodiscard]] pollfd waitForSeeker() const { return m_replays.seeker.wait(); }
    [[nodiscard]] pollfd waitForDebugBuild() const {
        const DebugBuild* build = m_replays.debugBuild.get();
        return build != nullptr ? build->seeker().wait() : pollfd{-1, 0, 0};
    }
    [[nodiscard]] pollfd waitForVerifier() const {
        return m_digest.busy() ? m_digest.wait() : m_replays.verifier.wait();
    }
    [[nodiscard]] OutputCopy& output() { return m_output; }
    [[nodiscard]] trace::DataControl& control() { return m_rank.control; }
    /// The newest checkpoint, or 0. It runs the rank's program, and outlives the rank.
    [[nodiscard]] pid_t anyCheckpoint() const;
    /// Fills in only the position in the data log.
    [[nodiscard]] messages::Progress progress() const;

  private:
    RewindService(Connection& window, Mapping& mapping, std::unique_ptr<LoggedRank::Control> control,
                  const messages::Config& config, const sigset_t& signalMask);

    void obey(const Command& command, pid_t live);
    void handleData(std::string_view body, pid_t live);

    LoggedRank m_rank;
    RankReplays m_replays;
    DigestTaker m_digest{m_rank.control, m_rank.block->descriptor(), m_rank.use};
    OutputCopy m_output{m_rank.control};
    LogBudget m_log;
    std::unique_ptr<RecorderService> m_recorder; ///< Only DataUse::Rewind and DataUse::Recent have one.
    std::optional<LogUpload> m_upload;           ///< Only DataUse::Store has one.
    BudgetKeeper m_budgets;
    RewindReport m_report{m_rank, m_log, m_budgets, m_replays.follower};
    ReplayStarter m_starter{m_rank, m_replays.shadow, m_budgets, m_report};
    ShadowService m_shadows{m_rank, m_log, m_replays, m_budgets, m_starter};
    PastService m_past{m_rank, m_replays, m_budgets, m_starter, m_shadows};
    QueryService m_queries{m_rank, m_replays, m_budgets};
    DominoService m_domino{m_rank, m_replays.past, m_starter};
};

} // namespace stopline::agent
