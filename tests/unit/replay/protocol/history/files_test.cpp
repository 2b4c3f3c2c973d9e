#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/history_index.h"
#include "replay/protocol/history/log_packer.h"

#include <gtest/gtest.h>

#include <random>
#include <zstd.h>

namespace stopline::history {
namespace {

template <typename Part>
void appendPart(std::string& bytes, const Part& part) {
    bytes.append(reinterpret_cast<const char*>(&part), sizeof part);
}

/// Calls of a few kinds, with clock readings, payloads and inputs.
std::string randomCallStream(std::mt19937_64& random, int count) {
    std::string stream;
    trace::CallRecord header{};
    std::uint64_t position = 5000;
    for (int i = 0; i < count; ++i) {
        const std::uint64_t kind = random() % 4;
        header.call += random() % 3;
        header.event += random() % 3;
        header.function = kind == 0 ? trace::kInputRecord : 1000 + std::uint32_t(kind);
        header.arguments = std::uint32_t(random() % 5);
        std::string bytes;
        if (kind == 0) {
            const std::string data(8 * (random() % 60), char(random()));
            trace::InputRecord input{};
            input.header = header;
            input.store.kind = trace::EffectKind::Store;
            input.store.value = trace::InputRecord::kStoredBytes + data.size();
            input.hash = trace::contentHash(data.data(), data.size());
            appendPart(bytes, input);
            bytes += data;
        } else {
            appendPart(bytes, header);
            trace::Effect effect{};
            effect.kind = kind == 1 ? trace::EffectKind::Result : trace::EffectKind::Received;
            effect.value = kind == 1 ? random() : random() % 100;
            appendPart(bytes, effect);
            if (kind != 1) {
                const std::uint64_t kept = std::exchange(position, position + effect.value);
                appendPart(bytes, trace::Payload{.hash = 0,
                                                 .position = kind == 2 ? kept : trace::kAbsentContents,
                                                 .extent = 8});
            }
        }
        auto& record = *reinterpret_cast<trace::CallRecord*>(bytes.data());
        record.bytes = std::uint32_t(bytes.size());
        record.checksum = trace::recordChecksum(record);
        stream += bytes;
    }
    return stream;
}

LogBlock packStream(LogPacker& packer, const std::string& stream) {
    for (auto rest = std::as_bytes(std::span(stream));
         const trace::CallRecord* record = trace::validRecord(rest);) {
        packer.add(*record);
        rest = rest.subspan(record->bytes);
    }
    return packer.takeBlock();
}

TEST(LogPacker, GivesEveryByteBack) {
    std::mt19937_64 random(1); // NOLINT(bugprone-random-generator-seed)
    LogPacker packer({.calls = 0, .bytes = {800, 5000}});
    for (std::uint64_t begin = 800, block = 0; block < 20; ++block) {
        const std::string stream = randomCallStream(random, 500);
        packer.addContents("abc");
        packer.addMark({.timeNs = 7, .event = block});
        const LogBlock packed = packStream(packer, stream);
        EXPECT_EQ(packed.callsBegin, std::exchange(begin, begin + stream.size()));
        EXPECT_EQ(packed.contentsBegin, 5000 + 3 * block);
        EXPECT_TRUE(unpackCalls(packed) == stream);
        EXPECT_EQ(unpackContents(packed), "abc");
        EXPECT_EQ(unpackMarks(packed).at(0).event, block);
    }
}

TEST(LogPacker, UnpacksMutationsToValidRecordsOrRefusesThem) {
    std::mt19937_64 random(2); // NOLINT(bugprone-random-generator-seed)
    LogPacker packer({});
    const LogBlock intact = packStream(packer, randomCallStream(random, 40));
    std::string plain(ZSTD_getFrameContentSize(intact.calls.data(), intact.calls.size()), '\0');
    ZSTD_decompress(plain.data(), plain.size(), intact.calls.data(), intact.calls.size());
    int refused = 0;
    for (int round = 0; round < 5000; ++round) {
        std::string mutated = plain;
        mutated[random() % (round % 2 == 0 ? mutated.size() : 200)] = char(random());
        LogBlock block = intact;
        block.calls.resize(ZSTD_compressBound(mutated.size()));
        block.calls.resize(
            ZSTD_compress(block.calls.data(), block.calls.size(), mutated.data(), mutated.size(), 1));
        try {
            const std::string calls = unpackCalls(block);
            auto rest = std::as_bytes(std::span(calls));
            while (const trace::CallRecord* record = trace::validRecord(rest)) {
                rest = rest.subspan(record->bytes);
            }
            EXPECT_TRUE(rest.empty());
        } catch (const HistoryError&) {
            ++refused;
        }
    }
    EXPECT_GT(refused, 1000);
}

std::string payloadsIn(const HistoryFolder& folder, std::string_view bytes, std::uint64_t set,
                       std::int32_t rank) {
    std::string all;
    folder.scan(bytes, set, rank, [&all](RecordKind, std::int32_t, std::string_view payload) {
        all += payload;
        return true;
    });
    return all;
}

TEST(HistoryFolder, PassesOverTornAndForeignRecords) {
    const HistoryFolder folder{.key = "secret"};
    const auto record = [&](std::int32_t rank, const std::string& payload) {
        return folder.frame(3, RecordKind::LogBlock, rank, payload);
    };
    const std::string torn = record(1, std::string(100, 'x'));
    for (std::size_t length = 0; length < torn.size(); ++length) {
        const std::string bytes =
            record(0, "a") + torn.substr(0, length) + record(0, "b") + record(1, "c") + record(0, "d");
        EXPECT_EQ(payloadsIn(folder, bytes, 3, 0), "abd") << length;
        EXPECT_EQ(payloadsIn(folder, bytes, 3, HistoryFolder::kAllRanks), "abcd") << length;
    }
    EXPECT_EQ(payloadsIn(folder, record(0, "a"), 4, 0), "");
    EXPECT_EQ(payloadsIn({.key = "other"}, record(0, "a"), 3, 0), "");
    for (std::size_t at = 0; at < record(0, "a").size(); ++at) {
        std::string bytes = record(0, "a") + record(0, "b");
        bytes[at] = char(bytes[at] ^ 1);
        EXPECT_EQ(payloadsIn(folder, bytes, 3, 0), "b") << at;
    }
}

TEST(HistoryIndex, ThinsOutBeforeItDropsTheOldestInterval) {
    HistoryIndex index;
    for (const std::int64_t time : {0, 10, 20, 22, 30}) {
        index.sets.push_back({.number = index.sets.size() + 1, .timeNs = time, .isComplete = true});
    }
    std::vector<std::pair<std::uint64_t, bool>> order;
    while (const std::optional<Sacrifice> victim = index.nextSacrifice()) {
        order.emplace_back(victim->set, victim->withLog);
        index.sets[victim->withLog ? 0 : victim->set - 1].isComplete = false;
    }
    EXPECT_EQ(order, (decltype(order){{4, false}, {2, false}, {3, false}, {4, true}}));
    EXPECT_FALSE(index.setBefore(29));
    EXPECT_EQ(index.setBefore(30).value_or(ImageSet()).number, 5U);
}

TEST(HistoryIndex, TheMiddleOneOfThreeSetsMovesOnWithTheRun) {
    HistoryIndex index;
    std::vector<std::int64_t> middles;
    for (std::uint64_t number = 1; number <= 100; ++number) {
        const auto time = std::int64_t(number == 1 ? 0 : 10 * number);
        index.sets.push_back({.number = number, .timeNs = time, .isComplete = true});
        if (index.completeSets().size() > 3) {
            index.sets.at(index.nextSacrifice().value_or(Sacrifice()).set - 1).isComplete = false;
            middles.push_back(index.completeSets()[1].timeNs);
        }
    }
    middles.erase(std::ranges::unique(middles).begin(), middles.end());
    EXPECT_EQ(middles, (std::vector<std::int64_t>{20, 50, 140, 410}));
}

} // namespace
} // namespace stopline::history
