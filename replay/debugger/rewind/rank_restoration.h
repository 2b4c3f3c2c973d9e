#pragma once

#include "replay/debugger/rewind/approach.h"
#include "replay/debugger/rewind/rewinder.h"
#include "replay/model/recording/recording.h"

#include <set>

namespace stopline::replay {

/// Brings saved ranks that join a job of restored ranks to their targets. The other ranks are not touched.
/// SavedRankCommands owns it.
class RankRestoration final : public Rewinder {
  public:
    /// These are about to connect. Call it before each start().
    void expect(const Recording& recording, std::set<RankId> ranks);

    [[nodiscard]] QString whyNot(const RewindRequest& /*request*/) const override { return {}; }
    void start(const RewindRequest& request) override;
    void cancel(const CancelReason& why) override { m_approach->cancel(why.text()); }
    void abandon() override { delete std::exchange(m_approach, nullptr); }
    [[nodiscard]] QString progress() const override;

    void addRanks(int count) override { m_approach->addRanks(count); }
    void configure(RankId rank, agent::RankConfig& config) const override {
        m_approach->configure(rank, config);
    }
    void add(RankProcess* rank) override { pass(&Approach::add, rank); }
    void joined(RankProcess* rank) override { pass(&Approach::joined, rank); }
    void arrived(RankProcess* rank) override { pass(&Approach::arrived, rank); }
    void stopped(RankProcess* rank) override { pass(&Approach::stopped, rank); }
    void ended(RankProcess* rank) override { pass(&Approach::ended, rank); }

  private:
    void pass(void (Approach::*step)(RankProcess*), RankProcess* rank);

    const Recording* m_recording = nullptr;
    std::set<RankId> m_expected;
    Approach* m_approach = nullptr; ///< It is a child of this object, and is null between rewinds.
};

} // namespace stopline::replay
