#include "gdbmi/base/native/native_text.h"

#include <gtest/gtest.h>

#include <array>
#include <random>

namespace stopline {
namespace {

TEST(NativeText, LeavesUtf8Alone) {
    const QString text = QStringLiteral("Müller 東京 \U0001F600 \uE000 \uFFFD");
    EXPECT_EQ(fromNative(text.toStdString()), text);
    EXPECT_EQ(toNative(text), text.toStdString());
}

TEST(NativeText, AnyBytesSurviveQt) {
    constexpr std::array<std::uint8_t, 20> kEdges{0,    'a',  0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xba, 0xbb,
                                                  0xbf, 0xc1, 0xc2, 0xe0, 0xed, 0xef, 0xf0, 0xf4, 0xf5, 0xff};
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): the test repeats
    for (int round = 0; round < 200'000; ++round) {
        std::string bytes = round % 4 == 0 ? "\xf4\x8f" : "";
        for (auto count = random() % 8; count > 0; --count) {
            bytes += char(random() % 8 == 0 ? random() : kEdges.at(random() % kEdges.size()));
        }
        ASSERT_EQ(toNative(QString::fromLocal8Bit(fromNative(bytes).toLocal8Bit())), bytes);
    }
}

} // namespace
} // namespace stopline
