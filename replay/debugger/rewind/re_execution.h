#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/rewind/approach.h"
#include "replay/debugger/rewind/rewinder.h"
#include "replay/model/recording/recording.h"

#include <QString>

#include <functional>
#include <utility>
#include <vector>

namespace stopline::replay {

/// Reaches a cut by running the real program: the live job continues if the cut lies ahead of it, and is
/// started again otherwise. RewindControl owns one, and CheckpointRewinder has another to advance the live
/// job.
class ReExecution : public Rewinder {

  public:
    struct Services {
        std::function<const Recording&()> recording;
        /// Replaces the job by one that replays the recording.
        std::function<void(const std::vector<Target>& targets)> restartJob;
        std::function<void(RankProcess* rank, std::function<void()> done)> clearBreakpoints;
        std::function<std::vector<Target>(std::vector<Target> targets)> close;
        std::function<bool()> mayRestart = [] { return true; };
        std::function<QString()> whyNoRestart = [] { return QString(); };
        std::function<int()> job = [] { return 0; }; ///< See Mark::job.
    };
    ReExecution(const RankTable& ranks, Services services)
        : m_ranks(ranks), m_services(std::move(services)) {}

    [[nodiscard]] QString whyNot(const RewindRequest& request) const override;
    [[nodiscard]] bool canContinue(const RewindRequest& request) const;
    void start(const RewindRequest& request) override;
    void cancel(const CancelReason& why) override { m_approach->cancel(why.text()); }
    void abandon() override { delete std::exchange(m_approach, nullptr); }
    [[nodiscard]] QString progress() const override { return m_approach->progress(); }

    void addRanks(int count) override { m_approach->addRanks(count); }
    void configure(RankId rank, agent::RankConfig& config) const override {
        if (std::size_t(rank.value()) < m_approach->targets().size()) {
            m_approach->configure(rank, config);
        }
    }
    void add(RankProcess* rank) override { m_approach->add(rank); }
    void joined(RankProcess* rank) override { m_approach->joined(rank); }
    void arrived(RankProcess* rank) override { m_approach->arrived(rank); }
    void stopped(RankProcess* rank) override { m_approach->stopped(rank); }
    void ended(RankProcess* rank) override { m_approach->ended(rank); }

  private:
    void continueJob(const RewindRequest& request);
    void onFinished(const RewindOutcome& outcome);

    const RankTable& m_ranks;
    Services m_services;
    Approach* m_approach = nullptr; ///< It is a child of this object, and is null between rewinds.
};

} // namespace stopline::replay
