// Partial order logs, which are made for an early place of a long recording.
#include "replay/model/recording/replay_logs_maker.h"

#include "tests/unit/replay/model/order/order_text.h"
#include "tests/unit/replay/support/script.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::replay {
namespace {

using namespace test;

class PartialLogs : public ::testing::Test {
  protected:
    PartialLogs() {
        m_trace.ranks.resize(3);
        for (std::int32_t i = 0; i < 3; ++i) {
            m_trace.ranks[std::size_t(i)].comms = {worldComm(3), selfComm(i)};
        }
        rank().init();
    }
    RankScript& rank() { return m_rank; }
    Timeline timeline() { return load(m_trace); }

    void receiveFromAny(int count) {
        for (int i = 0; i < count; ++i) {
            rank().recv(kAnySource, 0, {1 + i % 2, 0});
        }
    }
    static OrderLog logUpTo(const Timeline& timeline, std::uint64_t event) {
        const LogsOf of{ReplayBy::Source, {timeline.lastEvent(RankId(0))}, {0}};
        ReplayLogsMaker maker({timeline, {}, {}}, {of, nullptr, {}}, {event});
        std::shared_ptr<const ReplayLogs> logs;
        while (logs == nullptr) {
            logs = maker.step();
        }
        return logs->ranks.front();
    }
    /// Checks that the log has all entries of `whole` before the event that it returns.
    static std::uint64_t pendingFrom(const OrderLog& partial, const std::string& whole) {
        const std::string lines = text(partial);
        const std::size_t last = lines.rfind('\n', lines.size() - 2) + 1;
        const std::uint64_t event = std::stoull(lines.substr(last));
        EXPECT_EQ(lines.substr(last), std::to_string(event) + " kind 11\n");
        EXPECT_EQ(lines.substr(0, last), whole.substr(0, last));
        EXPECT_TRUE(last == whole.size() || std::stoull(whole.substr(last)) >= event);
        return event;
    }

  private:
    Trace m_trace;
    RankScript m_rank{m_trace, 0};
};

TEST_F(PartialLogs, EndSoonAfterThePlace) {
    receiveFromAny(5000);
    const Timeline all = timeline();
    const OrderLog log = logUpTo(all, 1000);
    ASSERT_TRUE(log.partial);
    EXPECT_EQ(pendingFrom(log, text(orderLogOf(all, RankId(0)))), 1025U);
    EXPECT_FALSE(logUpTo(all, 10'000).partial);
}

TEST_F(PartialLogs, IncludeTheSourceOfAReceiveThatCompletesLater) {
    const Serial early = rank().irecv(kAnySource, 7); // 3
    receiveFromAny(2000);
    rank().wait(early, {2, 7});
    receiveFromAny(2000);
    const OrderLog log = logUpTo(timeline(), 10);
    ASSERT_TRUE(log.partial);
    EXPECT_TRUE(text(log).starts_with("3 kind 1 2\n5 kind 1 1\n"));
}

TEST_F(PartialLogs, AgreeWithALogThatIsMadeInOnePiece) {
    std::mt19937 random(7); // NOLINT(bugprone-random-generator-seed): a failure must repeat
    const auto source = [&random] { return std::int32_t(1 + random() % 2); };
    const Serial persistent = rank().recvInit(kAnySource, 3);
    for (int round = 0; round < 60; ++round) {
        const bool starts = random() % 3 == 0;
        const Serial request = starts ? persistent : rank().irecv(random() % 2 == 0 ? kAnySource : 1, 3);
        if (starts) {
            rank().start({persistent});
        }
        receiveFromAny(int(random() % 200));
        const auto ending = random() % 3;
        if (ending != 0) {
            rank().cancel(request);
            receiveFromAny(int(random() % 100));
        }
        ending == 1 ? rank().waitCancelled(request) : rank().wait(request, {1, 3});
        rank().probe(FunctionId::Iprobe, kAnySource, 0, {source(), 0}, true, random() % 3);
    }
    const Timeline all = timeline();
    // A plan keeps all entries back until the end. This one is for a call that has its own entry.
    const std::string whole = text(orderLogOf(all, RankId(0)));
    EXPECT_EQ(text(orderLogOf(all, RankId(0), 0, {{std::stoull(whole), {}}})), whole);
    for (std::uint64_t place = 1; place < all.lastEvent(RankId(0)).value() - 2000; place += 397) {
        const OrderLog log = logUpTo(all, place);
        ASSERT_TRUE(log.partial);
        EXPECT_GT(pendingFrom(log, whole), place);
    }
}

} // namespace
} // namespace stopline::replay
