#include "replay/protocol/commands.h"
#include "replay/protocol/seek_protocol.h"
#include "replay/protocol/wire.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::seek {

TEST(SeekProtocol, SurvivesTruncationAndMutation) {
    Answer answer;
    answer.doubts.insert("one");
    answer.doubts.insert(Doubt::Kind::Threads);
    Provenance provenance;
    provenance.links = {
        {Link::Kind::Sent, {Mark::endOf(3), 5, 0, "a.c", 12}, std::string("\0\1", 2), "MPI_Send"}};
    answer.result = boxResult<OriginRequest>(provenance);
    const std::string bytes = wire::encode(answer);
    const Answer read = wire::decode<Answer>(bytes).value();
    EXPECT_EQ(read.resultOf<OriginRequest>().links.at(0).spot.moment, Mark::endOf(3));
    EXPECT_EQ(read.resultOf<OriginRequest>().received.peer, -1);
    EXPECT_EQ(wire::encode(read), bytes);
    for (std::size_t size = 0; size < bytes.size(); ++size) {
        EXPECT_FALSE(wire::decode<Answer>(bytes.substr(0, size)));
    }
    for (unsigned seed = 0; seed < 5000; ++seed) {
        std::minstd_rand random(seed);
        std::string damaged = bytes;
        damaged[random() % damaged.size()] = static_cast<char>(random());
        if (const auto accepted = wire::decode<Answer>(damaged)) {
            EXPECT_TRUE(wire::decode<Answer>(wire::encode(*accepted)));
            EXPECT_TRUE(wire::decode<Provenance>(wire::encode(accepted->resultOf<OriginRequest>())));
        }
    }
}

TEST(SeekProtocol, GivesAResultOnlyAsItsOwnType) {
    Answer answer;
    EXPECT_FALSE(answer.result.as<std::string>());
    answer.result = wire::Box::of(LogRange{3, 4});
    const Answer read = wire::decode<Answer>(wire::encode(answer)).value();
    EXPECT_EQ(read.result.as<LogRange>().value().bytes, 4U);
    EXPECT_FALSE(read.result.as<agent::commands::Regenerate>()); // it has the same encoding
}

TEST(SeekProtocol, TellsAnEmptyOptionalFromNoResult) {
    using Found = std::optional<Spot>;
    EXPECT_FALSE(wire::Box().as<Found>());
    EXPECT_FALSE(wire::Box::of(Found()).as<Found>().value());
    EXPECT_EQ(wire::Box::of(Found(Spot{.moment = {}, .event = 4})).as<Found>().value().value().event, 4U);
}

TEST(SeekProtocol, KeepsTheKindsOfDoubtsAndTellsNothingOfThreads) {
    Doubts doubts;
    doubts.insert(Doubt::Kind::Threads);
    doubts.insert(Doubt::Kind::OtherData, "sends other data");
    doubts.insert("lists less");
    doubts.insert("lists less");
    doubts.reword("sends other data", "sends other data (a.c:3)");
    doubts.withdraw("");
    const Doubts read = wire::decode<Doubts>(wire::encode(doubts)).value();
    EXPECT_TRUE(read.hasThreads() && read.contains(Doubt::Kind::OtherData));
    EXPECT_EQ(read.texts(), (std::vector<std::string>{"lists less", "sends other data (a.c:3)"}));
}

TEST(AgentCommand, ArrivesOnlyAsItsOwnType) {
    using namespace agent::commands;
    const std::uint64_t withLineBreak = '\n';
    const auto read = agent::Command::decode(agent::Command(Regenerate{withLineBreak, 0}).encode());
    EXPECT_EQ(read.as<Regenerate>().value().from, withLineBreak);
    EXPECT_FALSE(read.as<MarkStop>());
    EXPECT_TRUE(agent::Command::decode(agent::Command(Kill()).encode()).is<Kill>());
    EXPECT_FALSE(agent::Command::decode("do threshold\n").as<SetThreshold>());
}

TEST(AgentCommand, GoesToTheHandlerOfItsType) {
    using namespace agent::commands;
    std::uint64_t event = 0;
    int kills = 0;
    const auto obey = [&](const agent::Command& command) {
        return command.dispatch([&](Kill) { ++kills; },
                                [&](const SetThreshold& threshold) { event = threshold.event; });
    };
    EXPECT_TRUE(obey(SetThreshold{.event = 7}));
    EXPECT_FALSE(obey(HoldAtCall{.call = 9}));
    EXPECT_FALSE(obey({}));
    EXPECT_TRUE(obey(Kill()));
    EXPECT_EQ(event, 7U);
    EXPECT_EQ(kills, 1);
}

} // namespace stopline::seek
