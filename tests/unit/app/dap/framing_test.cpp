#include "app/dap/framing.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::app::dap {
namespace {

using namespace Qt::StringLiterals;

QJsonObject request(int number, const QString& text = {}) {
    return {{u"seq"_s, number}, {u"command"_s, u"evaluate"_s}, {u"text"_s, text}};
}

/// `piece` gives the size of each read.
std::vector<Incoming> readAll(const QByteArray& stream, const std::function<qsizetype()>& piece) {
    MessageReader reader;
    std::vector<Incoming> all;
    for (qsizetype at = 0; at < stream.size();) {
        const qsizetype size = piece();
        reader.append(stream.mid(at, size));
        at += size;
        while (const auto incoming = reader.next()) {
            all.push_back(*incoming);
        }
        EXPECT_LE(reader.buffered(), kMaxMessageBytes);
    }
    return all;
}

std::vector<Incoming> readAll(const QByteArray& stream) {
    return readAll(stream, [] { return 1 << 16; });
}

TEST(DapFraming, CountsBytesAndIgnoresHeadersInTheBody) {
    const QJsonObject first = request(1, u"größe Content-Length: 2\r\n\r\n{}"_s);
    EXPECT_EQ(readAll(framed(first) + "Content-Type: json\r\n" + framed(request(2))),
              (std::vector<Incoming>{{first, {}}, {request(2), {}}}));
}

TEST(DapFraming, ResumesAfterABadHeader) {
    for (const QByteArray& bad : {"Content-Length: x\r\n\r\n{}"_ba, "Content-Length: 99999999999\r\n\r\n"_ba,
                                  "\r\n\r\n"_ba, QByteArray(5000, 'x')}) {
        const auto all = readAll(bad + framed(request(7)));
        ASSERT_EQ(all.size(), 2U) << bad.toStdString();
        EXPECT_TRUE(all[0].problem.contains(u"no valid header"));
        EXPECT_EQ(all[1], (Incoming{request(7), {}}));
    }
}

TEST(DapFraming, SkipsOnlyWhatIsOverTheLimit) {
    const qsizetype room =
        kMaxMessageBytes - qsizetype(sizeof R"({"command":"evaluate","seq":1,"text":""})") + 1;
    const QJsonObject largest = request(1, QString(room, u'x'));
    const auto all =
        readAll(framed(largest) + framed(request(2, QString(room + 1, u'x'))) + framed(request(3)));
    ASSERT_EQ(all.size(), 3U);
    EXPECT_TRUE(all[0] == (Incoming{largest, {}}));
    EXPECT_EQ(all[1], (Incoming{{{u"seq"_s, 2}, {u"command"_s, u"evaluate"_s}},
                                u"The message is larger than the limit of 4 MiB."_s}));
    EXPECT_EQ(all[2].message, request(3));
}

TEST(DapFraming, FuzzedStreamsReadAlikeInAnyPieces) {
    const QByteArrayList fragments{"Content-Length:", "\r\n", "\r\n\r\n", "{", "\"", "-", "7",
                                   {1, '\0'},         "\xff", {1100, '['}};
    for (unsigned seed = 0; seed < 1000; ++seed) {
        std::mt19937 random(seed);
        const auto below = [&random](qsizetype limit) { return qsizetype(random() % std::size_t(limit)); };
        QByteArray stream;
        for (int number = 1; number <= 4; ++number) {
            stream += framed(request(number, QString(below(40), u'ä')));
        }
        for (qsizetype edits = below(6); edits > 0; --edits) {
            stream.replace(below(stream.size()), below(4), fragments[below(fragments.size())]);
        }
        // An intact message is read again once any damaged length has been used up.
        const QByteArray whole =
            framed(request(9)) + stream + QByteArray(10'000, ' ') + framed(request(5)) + framed(request(6));
        const auto all = readAll(whole);
        ASSERT_TRUE(all == readAll(whole, [&] { return 1 + below(below(2) == 0 ? 4 : 400); }))
            << "seed " << seed;
        ASSERT_EQ(all.front().message, request(9)) << "seed " << seed;
        ASSERT_EQ(all.back().message, request(6)) << "seed " << seed;
    }
}

} // namespace
} // namespace stopline::app::dap
