#include "tracelib/format/control/exchange.h"

#include <gtest/gtest.h>

#include <thread>
#include <vector>

namespace stopline::trace {
namespace {

struct alignas(64) ExchangeLine {
    std::byte bytes[64];
};

class ExchangeTest : public testing::Test {
  protected:
    static constexpr std::int32_t kRanks = 3;
    static constexpr std::uint64_t kBytes = Exchange::fixedBytes(kRanks) + (8 << 20);

    void SetUp() override { of(0).initialise(kBytes, kRanks); }
    Exchange of(std::int32_t rank) { return {m_memory.data(), rank}; }
    static MessageName nameOf(std::int32_t source, std::uint64_t ordinal) {
        return {.channel = {.communicator = 1, .source = source, .tag = 0}, .ordinal = ordinal};
    }
    void send(std::int32_t from, std::int32_t to, std::uint64_t ordinal) {
        MessageBlock* block = of(from).allocate(nameOf(from, ordinal), sizeof ordinal + ordinal % 500);
        ASSERT_NE(block, nullptr);
        std::memcpy(block->data(), &ordinal, sizeof ordinal);
        std::ignore = of(from).post(*block, to);
    }

  private:
    std::vector<ExchangeLine> m_memory{kBytes / sizeof(ExchangeLine)};
};

TEST_F(ExchangeTest, DropsRefusedMessagesBeforeAndAfterTheyArrive) {
    send(1, 0, 0);
    ASSERT_TRUE(of(0).refuse(nameOf(1, 0)));
    ASSERT_TRUE(of(0).refuse(nameOf(1, 1)));
    send(1, 0, 1);
    send(1, 0, 2);
    EXPECT_EQ(of(0).take(nameOf(1, 1)), nullptr);
    EXPECT_EQ(of(0).take(nameOf(2, 2)), nullptr);
    EXPECT_NE(of(1).own().unconsumedBytes, 0U);
    of(0).dropAll();
    EXPECT_EQ(of(1).own().unconsumedBytes, 0U);
    EXPECT_EQ(of(1).allocate(nameOf(1, 3), kBytes / 2), nullptr);
}

/// The messages would fill the memory several times.
TEST_F(ExchangeTest, ReusesBlocksWhileTwoRanksSend) {
    constexpr std::uint64_t kCount = 50'000;
    const auto sendAll = [this](std::int32_t from) {
        for (std::uint64_t ordinal = 0; ordinal < kCount; ++ordinal) {
            while (of(from).own().unconsumedBytes > (1 << 20)) {
                std::this_thread::yield();
            }
            send(from, 0, ordinal);
        }
    };
    const std::jthread first(sendAll, 1);
    const std::jthread second(sendAll, 2);
    for (std::uint64_t count = 0; count < 2 * kCount; ++count) {
        const std::uint64_t ordinal = count / 2 ^ 1;
        MessageBlock* block = nullptr;
        while ((block = of(0).take(nameOf(std::int32_t(1 + count % 2), ordinal))) == nullptr) {
            std::this_thread::yield();
        }
        EXPECT_EQ(std::memcmp(block->data(), &ordinal, sizeof ordinal), 0);
        of(0).release(*block);
    }
}

TEST_F(ExchangeTest, KnowsWhenNoRankCanGoOn) {
    of(0).own().activity = Mailbox::Activity::Throttled;
    of(1).own().activity = Mailbox::Activity::Receiving;
    of(2).own().activity = Mailbox::Activity::Closed;
    EXPECT_FALSE(of(0).othersAdvance());
    EXPECT_FALSE(of(1).advances(0)); // else two throttled ranks would wait for each other
    send(0, 1, 0);
    EXPECT_TRUE(of(0).othersAdvance());
    of(1).collect();
    of(0).own().activity = Mailbox::Activity::Receiving;
    EXPECT_FALSE(of(0).advances(0) || of(0).othersAdvance());
}

} // namespace
} // namespace stopline::trace
