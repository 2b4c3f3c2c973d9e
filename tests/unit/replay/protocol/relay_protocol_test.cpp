#include "replay/protocol/relay_protocol.h"

#include "replay/protocol/messages.h"
#include "replay/protocol/relay_outbox.h"

#include <gtest/gtest.h>

namespace stopline::agent {
namespace {

/// "0,2:a 1:b"
std::string pairsText(const std::string& pairs) {
    FrameReader reader;
    FrameSplitter splitter;
    reader.append(pairs);
    std::string text;
    for (Frame frame; reader.next(frame);) {
        std::string agents;
        for (const std::uint32_t agent : splitter.agentsOf(frame)) {
            agents += (agents.empty() ? "" : ",") + std::to_string(agent);
        }
        text += agents.empty() ? "" : (text.empty() ? "" : " ") + agents + ':' + frame.body;
    }
    return splitter.broken() ? "broken" : text;
}

TEST(RelayProtocol, EqualFramesTravelOnceAndInOrder) {
    FrameMerger merger;
    merger.add(0, Channel::Data, "a");
    merger.add(1, Channel::Data, "b");
    merger.add(2, Channel::Data, "a");
    merger.add(2, Channel::Data, "b");
    merger.add(1, Channel::Data, "a"); // it must follow this agent's b
    merger.add(3, Channel::Mi, "a");
    EXPECT_EQ(pairsText(merger.take()), "0,2:a 1:b 3:a 2:b 1:a");
    EXPECT_EQ(merger.bytes(), 0U);
    EXPECT_EQ(merger.take(), "");
}

TEST(RelayProtocol, FramesMergeAfterDistinctAndRepeatedOnes) {
    FrameMerger merger;
    for (const std::uint32_t agent : {0U, 1U, 2U}) {
        merger.add(agent, Channel::State, "pid" + std::to_string(agent));
        for (const char* line : {"done", "prompt", "stopped", "prompt"}) {
            merger.add(agent, Channel::Mi, line);
        }
    }
    EXPECT_EQ(pairsText(merger.take()),
              "0:pid0 1:pid1 2:pid2 0,1,2:done 0,1,2:prompt 0,1,2:stopped 0,1,2:prompt");
}

/// The agents 0 and 1 of a host, whose gdbs have each got one request at time zero.
class TwoAskedGdbs {
  public:
    explicit TwoAskedGdbs(int jobSize) {
        Frame request{{}, "7-exec-next\n"};
        request.header.channel = std::uint8_t(Channel::Mi);
        outbox.setJobSize(jobSize);
        outbox.noteRequest(0, request, {});
        outbox.noteRequest(1, request, {});
    }

    /// Returns the pairs that leave at that time.
    std::string say(std::uint32_t agent, std::initializer_list<const char*> lines, RelayOutbox::Time now) {
        for (const char* line : lines) {
            outbox.add(agent, Channel::Mi, line, now);
        }
        return pairsText(outbox.takeDue(now));
    }

    RelayOutbox outbox;
};

TEST(RelayOutbox, AnAnswerWaitsForTheOtherGdbsOfALargeJob) {
    using namespace std::chrono_literals;
    TwoAskedGdbs large(33);
    EXPECT_EQ(large.say(0, {"7^done", "(gdb)"}, 1ms), "");
    EXPECT_EQ(large.outbox.nextDue(), RelayOutbox::Time(51ms));
    EXPECT_EQ(large.say(1, {"7^done"}, 2ms), "");
    EXPECT_EQ(large.say(1, {"(gdb)"}, 3ms), "0,1:7^done 0,1:(gdb)");
    EXPECT_EQ(large.outbox.nextDue(), std::nullopt);
    EXPECT_EQ(TwoAskedGdbs(32).say(0, {"7^done", "(gdb)"}, 1ms), "0:7^done 0:(gdb)");
}

TEST(RelayOutbox, AStopWaitsForTheOthersOfAStep) {
    using namespace std::chrono_literals;
    TwoAskedGdbs host(33);
    EXPECT_EQ(host.say(0, {"*running", "(gdb)", "*stopped"}, 1ms), "");
    EXPECT_EQ(host.say(1, {"*running", "(gdb)"}, 2ms), "");
    EXPECT_EQ(host.say(1, {"*stopped"}, 3ms), "0,1:*running 0,1:(gdb) 0,1:*stopped");
}

TEST(RelayOutbox, ASilentGdbDelaysTheOthersOnlyForAWhile) {
    using namespace std::chrono_literals;
    TwoAskedGdbs host(33);
    EXPECT_EQ(host.say(0, {"(gdb)"}, 1ms), "");
    EXPECT_EQ(host.say(0, {}, 50ms), "");
    EXPECT_EQ(host.say(0, {}, 51ms), "0:(gdb)");
    host.outbox.add(0, Channel::Output, "text", 60ms);
    EXPECT_EQ(host.say(0, {}, 60ms), "0:text");
    EXPECT_EQ(host.say(0, {"~"}, 2s), "0:~");
}

TEST(RelayProtocol, AStatusHasTheLatestProgressOfEachAgent) {
    HostStatus status;
    status.set(5, {.event = 10});
    status.set(2, {.event = 7, .insideCall = true});
    status.set(3, {.event = 99});
    status.set(5, {.event = 12});
    FrameMerger others;
    status.release(3, others);
    status.release(4, others);
    others.add(3, Channel::Mi, "stop");
    EXPECT_EQ(pairsText(others.take()),
              "3:" + RelayControl{.progress = {{.event = 99}}}.encode() + " 3:stop");
    const RelayControl expected{.progress = {{.event = 7, .insideCall = true}, {.event = 12}}};
    EXPECT_EQ(pairsText(status.take()), "2,5:" + expected.encode());
    EXPECT_EQ(status.take(), "");
    const RelayControl decoded = RelayControl::decode(expected.encode());
    ASSERT_EQ(decoded.progress.size(), 2U);
    EXPECT_TRUE(decoded.progress[0].insideCall);
    EXPECT_EQ(decoded.progress[1].event, 12U);
}

TEST(RelayProtocol, InvalidListsAreRefused) {
    const std::string frame = encodeFrame(Channel::Data, {}, "abcd");
    EXPECT_EQ(pairsText(frame + frame), "broken");
    EXPECT_EQ(pairsText(encodeFrame(kRelayChannel, {}, "") + frame), "broken");
    EXPECT_EQ(pairsText(encodeFrame(kRelayChannel, {}, "abc") + frame), "broken");
}

TEST(RelayProtocol, FramesAreKeptUntilTheyAreConfirmed) {
    const auto frameOf = [](Channel channel, std::string_view body) {
        Frame frame{{}, std::string(body)};
        frame.header.channel = std::uint8_t(channel);
        return frame;
    };
    ResendLog sender;
    ResendLog receiver;
    sender.keep(Channel::Output, "one");
    sender.keep(kRelayChannel, relayAsk());
    sender.keep(Channel::Output, "two");
    EXPECT_EQ(receiver.take(frameOf(Channel::Output, "one")), "");
    const std::string answer = receiver.take(frameOf(kRelayChannel, relayAsk()));
    EXPECT_EQ(RelayControl::decode(answer).received, 23U);
    EXPECT_EQ(sender.take(frameOf(kRelayChannel, answer)), "");
    EXPECT_EQ(sender.unconfirmed(), encodeFrame(Channel::Output, {}, "two"));
    EXPECT_FALSE(sender.confirm(22));
    EXPECT_FALSE(sender.confirm(47));
    const std::string unasked = receiver.take(frameOf(Channel::Output, std::string(20'000, 'x')));
    EXPECT_EQ(RelayControl::decode(unasked).received, 20043U);
}

TEST(RelayProtocol, AControlIsNeverTakenForAHello) {
    EXPECT_FALSE(wire::decode<messages::Hello>(relayAsk()));
    EXPECT_FALSE(wire::decode<messages::Hello>(RelayControl{.received = 5}.encode()));
    EXPECT_FALSE(wire::decode<RelayControl>(wire::encode(messages::Hello())));
}

} // namespace
} // namespace stopline::agent
