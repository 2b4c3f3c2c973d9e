#include "replay/agent/ledger/message_ledger.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/positional.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace stopline::history {
namespace {

using trace::MessageChannel;
using trace::MessageLabel;

struct ModelReceive {
    MessageChannel pattern;
    MessageChannel matched;
    bool isEmpty = false;
    std::int64_t ordinal = 0;
};

/// Receives in their posting order, as MPI may have matched them.
std::vector<ModelReceive> randomReceives(std::mt19937& random, std::size_t count) {
    std::vector<ModelReceive> receives(count);
    std::map<MessageChannel, std::int64_t> sent;
    for (ModelReceive& receive : receives) {
        receive.pattern = receive.matched = {.communicator = random() % 2,
                                             .source = std::int32_t(random() % 3),
                                             .tag = std::int32_t(random() % 2)};
        receive.pattern.source = random() % 3 == 0 ? MessageChannel::kAny : receive.pattern.source;
        receive.pattern.tag = random() % 3 == 0 ? MessageChannel::kAny : receive.pattern.tag;
        receive.isEmpty = random() % 8 == 0;
        receive.ordinal = receive.isEmpty ? 0 : sent[receive.matched]++;
    }
    return receives;
}

MessageLabel completionOf(const ModelReceive& receive, std::uint32_t request) {
    return {.channel = receive.matched,
            .kind = receive.isEmpty ? MessageLabel::Kind::Empty : MessageLabel::Kind::Absent,
            .partner = request};
}

TEST(MessageLedger, NumbersReceivesInPostingOrderAcrossACut) {
    for (unsigned seed = 0; seed < 300; ++seed) {
        std::mt19937 random(seed);
        const std::vector<ModelReceive> receives = randomReceives(random, 60);
        std::size_t numbered = 0;
        const auto check = [&](const MessageLedger::Numbered& message) {
            ++numbered;
            if (message.place != 0) {
                EXPECT_EQ(message.ordinal, receives[message.place - 1].ordinal) << seed;
            }
        };
        MessageLedger ledger({}, {}, check);
        std::vector<std::uint32_t> open;
        const std::size_t cut = random() % receives.size();
        for (std::uint32_t posted = 0; posted < receives.size() || !open.empty();) {
            if (posted == cut) {
                const auto stored =
                    positional::decode<ReceiveState>(positional::encode(ledger.receiveState()));
                ledger = MessageLedger({}, stored.value_or(ReceiveState()), check);
            }
            if (!open.empty() && (posted == receives.size() || random() % 5 < 2)) {
                std::swap(open[random() % open.size()], open.back());
                ledger.noteReceive(completionOf(receives[open.back() - 1], open.back()), open.back());
                open.pop_back();
                continue;
            }
            const ModelReceive& receive = receives[posted++];
            if (!receive.isEmpty && random() % 4 == 0) {
                ledger.noteReceive(completionOf(receive, 0), posted);
            } else {
                ledger.noteReceive(
                    {.channel = receive.pattern, .kind = MessageLabel::Kind::Posted, .partner = posted},
                    posted);
                open.push_back(posted);
            }
        }
        EXPECT_EQ(std::ptrdiff_t(numbered), std::ranges::count(receives, false, &ModelReceive::isEmpty))
            << seed;
    }
}

TEST(MessageLedger, MarksOrdinalsThatAnOpenWildcardLeavesInDoubt) {
    std::vector<std::pair<std::int64_t, bool>> found;
    MessageLedger ledger({}, {}, [&](const MessageLedger::Numbered& message) {
        found.emplace_back(message.ordinal, message.isLowestPossible);
    });
    const MessageChannel exact{.communicator = 1, .source = 0, .tag = 0};
    const MessageChannel other{.communicator = 1, .source = 0, .tag = 5};
    ledger.noteReceive({.channel = exact, .kind = MessageLabel::Kind::Posted, .partner = 1}, 1);
    ledger.noteReceive({.channel = {.communicator = 1, .source = MessageChannel::kAny, .tag = 5},
                        .kind = MessageLabel::Kind::Posted,
                        .partner = 2},
                       2);
    ledger.noteReceive({.channel = exact, .kind = MessageLabel::Kind::Absent}, 3);
    ledger.noteReceive({.channel = other, .kind = MessageLabel::Kind::Absent}, 4);
    EXPECT_TRUE(found.empty());
    EXPECT_EQ(ledger.receivedIn(exact), 0);
    ledger.settleAll();
    EXPECT_EQ(found, (decltype(found){{1, false}, {0, true}}));
    EXPECT_THROW(ledger.noteReceive({.kind = MessageLabel::Kind::Empty, .partner = 9}, 5), HistoryError);
}

} // namespace
} // namespace stopline::history
