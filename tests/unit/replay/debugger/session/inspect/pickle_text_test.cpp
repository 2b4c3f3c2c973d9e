#include "replay/debugger/chains/pickle_text.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::replay {
namespace {

/// From pickle.dumps() of Python 3.11 and NumPy 1.24, with protocols 5, 5, 4, 5 and 2.
constexpr std::pair<const char*, const char*> kPickles[] = {
    {"80059554000000000000007d94288c0161945d94284b014afeffffff4d2c018a060000000000ff8a09000000000000000040"
     "658c03c3a90a9428473fe00000000000004740000000000000004e8874948c0173948f94284302ff279490752e",
     "{'a': [1, -2, 300, -1099511627776, <integer of 9 bytes>],"
     R"~( 'é\x0a': (0.5, 2.0, None, True), 's': {b'\xff\''}})~"},
    {"80059595000000000000008c126e756d70792e636f72652e6e756d65726963948c0b5f66726f6d6275666665729493942896"
     "20000000000000000000000000000000000000000000f03f00000000000000400000000000000840948c056e756d7079948c"
     "0564747970659493948c02663894898887945294284b038c013c944e4e4e4affffffff4affffffff4b007494624b024b0286"
     "948c014394749452942e",
     "array([0.0, 1.0, 2.0, 3.0], shape=(2, 2), dtype=f8)"},
    {"80049592000000000000008c156e756d70792e636f72652e6d756c74696172726179948c0c5f7265636f6e73747275637494"
     "93948c056e756d7079948c076e6461727261799493944b0085944301629487945294284b014b024b02869468038c05647479"
     "70659493948c02693294898887945294284b038c013c944e4e4e4affffffff4affffffff4b00749462884308000001000200"
     "0300947494622e",
     "array([0, 1, 2, 3], shape=(2, 2), dtype=i2, order='F')"},
    {"80059565000000000000008c156e756d70792e636f72652e6d756c74696172726179948c067363616c61729493948c056e75"
     "6d7079948c0564747970659493948c02663494898887945294284b038c013c944e4e4e4affffffff4affffffff4b00749462"
     "43040000003f94869452942e",
     "0.5"},
    {"8002635f5f6d61696e5f5f0a477269640a7100298171017d710258010000006e71034b03736263706f7369780a7379737465"
     "6d0a710458020000006c73710585710652710763636f6c6c656374696f6e730a4f726465726564446963740a710829527109"
     "580100000061710a4b017387710b2e",
     "(<__main__.Grid() {'n': 3}>, posix.system('ls'), <collections.OrderedDict() {'a': 1}>)"},
};

std::string textOfPickle(const QByteArray& bytes, qsizetype mostValues = 32) {
    return pickleText({bytes.constData(), std::size_t(bytes.size())}, mostValues).toStdString();
}

TEST(PickleText, ShowsObjects) {
    for (const auto& [hex, text] : kPickles) {
        EXPECT_EQ(textOfPickle(QByteArray::fromHex(hex)), text);
    }
}

TEST(PickleText, ShowsEachPickleOfAGather) {
    EXPECT_EQ(textOfPickle(QByteArray::fromHex("80054b012e80054b022e")), "1, 2");
}

TEST(PickleText, HasLimits) {
    EXPECT_EQ(textOfPickle(QByteArray::fromHex(kPickles[1].first), 2),
              "array([0.0, 1.0, …], shape=(2, 2), dtype=f8)");
    const QByteArray containsItself = QByteArray::fromHex("80055d94284b016800652e");
    EXPECT_EQ(textOfPickle(containsItself, 3), "[1, [1, [1, …]]]");
}

TEST(PickleText, IgnoresOtherBytes) {
    for (const char* hex :
         {"", "0102", "80054b01", "80054b012e00", "80064b012e", "80052e", "80058dffffffffffffffff2e"}) {
        EXPECT_EQ(textOfPickle(QByteArray::fromHex(hex)), "") << hex;
    }
}

TEST(PickleText, DamagedPicklesGiveOneShortLine) {
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed)
    int decoded = 0;
    for (int round = 0; round < 20'000; ++round) {
        QByteArray bytes = QByteArray::fromHex(kPickles[random() % std::size(kPickles)].first);
        const auto anywhere = [&] { return qsizetype(random() % std::size_t(bytes.size())); };
        for (auto changes = 1 + random() % 3; changes > 0; --changes) {
            const char byte = random() % 2 == 0 ? char(random()) : bytes.at(anywhere());
            bytes[anywhere()] = byte;
        }
        const std::string text = textOfPickle(bytes);
        decoded += text.empty() ? 0 : 1;
        ASSERT_LT(text.size(), 20'000U) << bytes.toHex().constData();
        ASSERT_EQ(text.find('\n'), std::string::npos) << bytes.toHex().constData();
    }
    EXPECT_GT(decoded, 1000);
}

} // namespace
} // namespace stopline::replay
