#include "replay/protocol/agent_frames.h"

#include <cstring>
#include <gtest/gtest.h>
#include <random>

namespace stopline::agent {
namespace {

TEST(AgentFrames, AnyCutOfTheStreamGivesTheSameFrames) {
    std::mt19937 random(7);
    std::string stream;
    std::vector<std::string> bodies;
    for (int i = 0; i < 200; ++i) {
        std::string body(random() % 3000, '\0');
        for (char& c : body) {
            c = static_cast<char>(random());
        }
        stream += encodeFrame(static_cast<Channel>(1 + i % 9), {1, static_cast<std::uint32_t>(i), 3}, body);
        bodies.push_back(body);
    }
    FrameReader reader;
    std::size_t count = 0;
    Frame frame;
    for (std::size_t at = 0; at < stream.size();) {
        const std::size_t piece = std::min<std::size_t>(1 + random() % 5000, stream.size() - at);
        reader.append(std::string_view(stream).substr(at, piece));
        at += piece;
        while (reader.next(frame)) {
            ASSERT_LT(count, bodies.size());
            EXPECT_EQ(frame.header.rank, count);
            EXPECT_EQ(frame.header.job, 1u);
            EXPECT_EQ(frame.header.incarnation, 3u);
            EXPECT_EQ(frame.channel(), static_cast<Channel>(1 + count % 9));
            EXPECT_EQ(frame.body, bodies[count]);
            ++count;
        }
    }
    EXPECT_EQ(count, bodies.size());
    EXPECT_EQ(reader.error(), "");
}

std::string readOne(std::string bytes, std::uint32_t limit = kMaxFrameBytes) {
    FrameReader reader(limit);
    reader.append(bytes);
    Frame frame;
    EXPECT_FALSE(reader.next(frame));
    const std::string error = reader.error();
    // Nothing more comes, whatever follows.
    reader.append(encodeFrame(Channel::Mi, {}, "x"));
    EXPECT_FALSE(error.empty() ? false : reader.next(frame));
    return error;
}

TEST(AgentFrames, BrokenStreams) {
    std::string good = encodeFrame(Channel::Mi, {}, "hello");
    EXPECT_EQ(readOne(good.substr(0, 10)), "");
    EXPECT_NE(readOne("GET / HTTP/1.1\r\nHost: x\r\n\r\n").find("no frame"), std::string::npos);
    std::string version = good;
    version[2] = 9;
    EXPECT_NE(readOne(version).find("version 9"), std::string::npos);
    std::string channel = good;
    channel[3] = 0;
    EXPECT_NE(readOne(channel).find("channel 0"), std::string::npos);
    channel[3] = 99;
    EXPECT_NE(readOne(channel).find("channel 99"), std::string::npos);
    std::string length = good;
    const std::uint32_t huge = kMaxFrameBytes + 1;
    std::memcpy(length.data() + 16, &huge, 4);
    EXPECT_NE(readOne(length).find("larger"), std::string::npos);
    EXPECT_NE(readOne(good, 4).find("larger"), std::string::npos);
}

TEST(AgentToken, Comparison) {
    EXPECT_TRUE(equalConstantTime("", ""));
    EXPECT_TRUE(equalConstantTime("abc", "abc"));
    EXPECT_FALSE(equalConstantTime("abc", "abd"));
    EXPECT_FALSE(equalConstantTime("abc", ""));
    EXPECT_FALSE(equalConstantTime("", "abc"));
    EXPECT_FALSE(equalConstantTime("ab", "abab"));
    EXPECT_FALSE(equalConstantTime("abab", "ab"));
}

} // namespace
} // namespace stopline::agent
