#pragma once

#include "replay/debugger/rewind/past_processes.h"
#include "replay/debugger/rewind/re_execution.h"

#include <set>

namespace stopline::replay {

/// Reaches a cut without restarting the job. A rank whose target lies behind its live process is played by a
/// past process, forked from its nearest checkpoint. RewindControl owns it.
class CheckpointRewinder : public Rewinder {
  public:
    CheckpointRewinder(RankTable& ranks, PastProcesses& pasts, ReExecution::Services services);

    [[nodiscard]] QString whyNot(const RewindRequest& request) const override;
    void start(const RewindRequest& request) override;
    void cancel(const CancelReason& why) override;
    void abandon() override;
    [[nodiscard]] QString progress() const override;
    void addRanks(int) override { giveUp(tr("the program spawns processes")); }
    void configure(RankId, agent::RankConfig&) const override {}
    void add(RankProcess* rank) override { rank->pause(); }
    void joined(RankProcess* rank) override;
    void arrived(RankProcess* rank) override;
    void stopped(RankProcess* rank) override;
    void ended(RankProcess* rank) override;

  private:
    /// The stages come in this order. Those with nothing to do are skipped.
    enum class Stage {
        Idle,
        Pausing,   ///< Live processes that still run are paused.
        Advancing, ///< The live job advances, if a target lies ahead of it.
        Restoring, ///< Past processes run to their events.
        RunningOn, ///< They run on from there to places between events.
    };
    struct RankState {
        RankArrival present; ///< The live process stands here.
        RankArrival arrival;
        bool restored = false; ///< This rewind has restored the rank.
    };

    RankState& stateOf(RankId rank) { return m_states[std::size_t(rank.value())]; }
    [[nodiscard]] const Target& targetOf(RankId rank) const {
        return m_request.to[std::size_t(rank.value())];
    }
    [[nodiscard]] RankArrival presentOf(const RankProcess& live, const RewindRequest& request) const;
    void enter(Stage stage);
    void checkPaused();
    void advance();
    void onAdvanced(const RewindOutcome& outcome);
    void restore();
    void startPast(RankId rank);
    [[nodiscard]] bool asksSeeker(const RankProcess& live, const Target& target) const;
    void runOn();
    void onRanOn(const RewindOutcome& result);
    void returnToLive(RankId rank);
    void giveUp(const QString& why);
    void stopShort(const QString& why, bool restartHelps = false);
    void finish(RewindOutcome outcome);

    RankTable& m_ranks;
    PastProcesses& m_pasts;
    ReExecution::Services m_services;
    ReExecution m_forward;
    Stage m_stage = Stage::Idle;
    std::unique_ptr<QObject> m_stageContext; ///< Destroying it ends the connections and timers of a stage.
    RewindRequest m_request;
    std::vector<RankState> m_states;
    std::set<RankId> m_awaited;
    QPointer<Approach> m_approach;
    bool m_advanced = false; ///< This rewind has moved the live job.
    bool m_cancelled = false;
    int m_searchedJob = 0; ///< This is the last job in which a target was a result of the seeker.
    QString m_note;
};

} // namespace stopline::replay
