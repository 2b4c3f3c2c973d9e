#pragma once

#include "replay/debugger/rewind/rewind_control.h"

namespace stopline::replay::test {

/// Records what it is asked. The test emits its results.
class FakeRewinder : public Rewinder {
  public:
    static FakeRewinder& addTo(RewindControl& control) {
        auto owned = std::make_unique<FakeRewinder>();
        FakeRewinder& fake = *owned;
        control.add(std::move(owned));
        return fake;
    }
    void succeed() { emit finished({true, {}, {}, {}}); }

    [[nodiscard]] QString whyNot(const RewindRequest&) const override { return refusal; }
    void start(const RewindRequest& request) override {
        requests.push_back(request);
        emit started();
    }
    void cancel(const CancelReason& why) override { cancelled = why.text(); }
    void abandon() override { abandoned = true; }
    [[nodiscard]] QString progress() const override { return QStringLiteral("halfway"); }
    void addRanks(int) override {}
    void configure(RankId, agent::RankConfig&) const override {}
    void add(RankProcess*) override {}
    void joined(RankProcess* rank) override { joinedRanks.push_back(rank); }
    void arrived(RankProcess*) override {}
    void stopped(RankProcess*) override {}
    void ended(RankProcess*) override {}

    QString refusal;
    std::vector<RewindRequest> requests;
    std::vector<RankProcess*> joinedRanks;
    QString cancelled;
    bool abandoned = false;
};

} // namespace stopline::replay::test
