// A history that a release has stored: the second set of two ranks. Its images are left out, because they
// contain compiled third-party code.
#include "gdbmi/agent/history/history_index.h"
#include "gdbmi/agent/history/log_packer.h"
#include "gdbmi/agent/history/message_ledger.h"
#include "gdbmi/agent/protocol/wire.h"

#include <gtest/gtest.h>

#include <fstream>
#include <iterator>

namespace stopline::history {
namespace {

HistoryFolder sampleFolder() {
    const std::string path = SAMPLES "/history1";
    std::ifstream key(path + "/key", std::ios::binary);
    return {.path = path, .key = {std::istreambuf_iterator<char>(key), {}}};
}

template <typename Payload>
std::vector<Payload> samplePayloads(std::uint64_t set, FileKind kind, std::int32_t rank) {
    std::vector<Payload> found;
    sampleFolder().read({.set = set, .kind = kind}, rank,
                        [&](RecordKind, std::int32_t, std::string_view payload) {
                            found.push_back(wire::decode<Payload>(payload).value_or(Payload()));
                            return true;
                        });
    return found;
}

void countLabels(const std::string& calls, MessageLedger& ledger) {
    for (auto rest = std::as_bytes(std::span(calls));
         const trace::CallRecord* record = trace::validRecord(rest);) {
        rest = rest.subspan(record->bytes);
        if (const trace::InputRecord* labels = trace::asLabels(*record)) {
            trace::forEachLabel(*labels, [&](const trace::MessageLabel& label, const trace::Effect* sent) {
                if (sent != nullptr) {
                    ledger.countSend(label);
                } else {
                    ledger.noteReceive(label, 1);
                }
            });
        }
    }
}

TEST(ReleasedHistory, LogLeadsFromTheCountsOfOneSetToThoseOfTheNext) {
    const HistoryIndex index = readIndex(sampleFolder());
    EXPECT_EQ(index.hostOfRank, (std::vector<std::uint32_t>{0, 0}));
    ASSERT_TRUE(index.sets.at(1).isComplete && index.sets.at(2).isComplete);
    for (const std::int32_t rank : {0, 1}) {
        const SentCounts before = samplePayloads<SentCounts>(2, FileKind::Counts, rank).at(0);
        MessageLedger ledger(before, samplePayloads<ReceiveState>(2, FileKind::States, rank).at(0), {});
        for (const LogBlock& block : samplePayloads<LogBlock>(2, FileKind::Log, rank)) {
            countLabels(unpackCalls(block), ledger);
            EXPECT_EQ(unpackContents(block).size(), block.contentBytes);
            EXPECT_FALSE(unpackMarks(block).empty());
        }
        const std::string after = wire::encode(samplePayloads<SentCounts>(3, FileKind::Counts, rank).at(0));
        EXPECT_NE(wire::encode(before), after);
        EXPECT_EQ(wire::encode(ledger.sentCounts()), after);
        EXPECT_EQ(wire::encode(ledger.receiveState()),
                  wire::encode(samplePayloads<ReceiveState>(3, FileKind::States, rank).at(0)));
    }
}

} // namespace
} // namespace stopline::history
