#include "gdbmi/agent/protocol/seek_protocol.h"
#include "gdbmi/agent/protocol/wire.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::seek {

TEST(SeekProtocol, SurvivesTruncationAndMutation) {
    Answer answer;
    answer.doubts = {"one", ""};
    answer.links = {
        {Link::Kind::Sent, {Mark::endOf(3), 5, 0, "a.c", 12}, std::string("\0\1", 2), "MPI_Send"}};
    const std::string bytes = wire::encode(answer);
    const Answer read = wire::decode<Answer>(bytes).value();
    EXPECT_EQ(read.links.at(0).spot.moment, Mark::endOf(3));
    EXPECT_EQ(read.received.peer, -1);
    EXPECT_EQ(wire::encode(read), bytes);
    for (std::size_t size = 0; size < bytes.size(); ++size) {
        EXPECT_FALSE(wire::decode<Answer>(bytes.substr(0, size)));
    }
    for (unsigned seed = 0; seed < 5000; ++seed) {
        std::minstd_rand random(seed);
        std::string damaged = bytes;
        damaged[random() % damaged.size()] = static_cast<char>(random());
        if (const auto accepted = wire::decode<Answer>(damaged)) {
            EXPECT_EQ(wire::encode(*accepted).size(), bytes.size());
        }
    }
}

} // namespace stopline::seek
