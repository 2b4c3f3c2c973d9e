#include "replay/debugger/link/listen_address.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::agent {
namespace {

std::string announced(const std::string& text) {
    const auto where = ListenAddress::parse(QString::fromStdString(text));
    return where ? where.value().announcement(where.value().port).toStdString() : "refused";
}

TEST(ListenAddress, ReadsAddressesInterfacesAndNames) {
    EXPECT_EQ(announced("192.0.2.5"), "tls/192.0.2.5:0");
    EXPECT_EQ(announced("192.0.2.5:7000"), "tls/192.0.2.5:7000");
    EXPECT_EQ(announced("2001:db8::5"), "tls/[2001:db8::5]:0");
    EXPECT_EQ(announced("[2001:db8::5]:7000"), "tls/[2001:db8::5]:7000");
    EXPECT_EQ(announced("login.example:1"), "tls/login.example:1");
    EXPECT_EQ(announced("lo:7000"), "127.0.0.1:7000");
    for (const char* wrong : {"a:65536", "a:", "a:x", "a b", "a+b", "[::1"}) {
        EXPECT_EQ(announced(wrong), "refused") << wrong;
    }
}

TEST(ListenAddress, MutatedTextIsNeverUnencryptedOffLoopback) {
    for (unsigned seed = 1; seed < 1000; ++seed) {
        std::minstd_rand random(seed);
        std::string text = seed % 2 == 0 ? "127.0.0.1:7000" : "[2001:db8::5]:70";
        const std::size_t at = random() % text.size();
        text.replace(at, random() % 3, 1, static_cast<char>(random() % 128));
        const std::string result = announced(text);
        ASSERT_TRUE(result == "refused" || result.starts_with("tls/") || result.starts_with("127.")) << text;
    }
}

} // namespace
} // namespace stopline::agent
