#include "replay/protocol/tls_channel.h"

#include <gtest/gtest.h>

namespace stopline::agent {
namespace {

struct TlsPair {
    TlsPair(const std::string& agentSecret, const std::string& debuggerSecret)
        : agent(TlsChannel::Side::Agent, agentSecret), debugger(TlsChannel::Side::Debugger, debuggerSecret) {
        for (int flight = 0; flight < 3; ++flight) {
            EXPECT_EQ(debugger.decrypt(agent.encrypt()), "");
            EXPECT_EQ(agent.decrypt(debugger.encrypt()), "");
        }
    }
    TlsChannel agent;
    TlsChannel debugger;
};

TEST(TlsChannel, CarriesTextEncrypted) {
    TlsPair pair("the secret of this job", "the secret of this job");
    const std::string text(100'000, 'x');
    const std::string wire = pair.agent.encrypt(text);
    EXPECT_EQ(wire.find("xxxxxxxx"), std::string::npos);
    std::string received = pair.debugger.decrypt(wire.substr(0, 20'001));
    received += pair.debugger.decrypt(wire.substr(20'001));
    EXPECT_EQ(received, text);
    EXPECT_EQ(pair.agent.decrypt(pair.debugger.encrypt("answer")), "answer");
}

TEST(TlsChannel, BothSidesRefuseAWrongOrEmptySecret) {
    for (const auto& [agents, debuggers] :
         {std::pair("one", "two"), std::pair("", "two"), std::pair("one", ""), std::pair("", "")}) {
        TlsPair pair(agents, debuggers);
        EXPECT_NE(pair.agent.error(), "");
        EXPECT_NE(pair.debugger.error(), "");
        EXPECT_EQ(pair.agent.encrypt("command"), "");
    }
}

TEST(TlsChannel, AChangedByteEndsTheChannel) {
    TlsPair pair("secret", "secret");
    std::string wire = pair.debugger.encrypt("command");
    wire[8] ^= 1;
    EXPECT_EQ(pair.agent.decrypt(wire), "");
    EXPECT_FALSE(pair.agent.established());
}

} // namespace
} // namespace stopline::agent
