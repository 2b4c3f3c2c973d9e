// A history of each stored version: one interval of two ranks. The images are left out, because they contain
// compiled third-party code.
#include "replay/agent/ledger/message_ledger.h"
#include "replay/protocol/history/history_index.h"
#include "replay/protocol/history/log_packer.h"
#include "replay/protocol/positional.h"

#include <gtest/gtest.h>

#include <fstream>
#include <iterator>

namespace stopline::history {
namespace {

HistoryFolder sampleFolder(int version) {
    const std::string path = SAMPLES "/history" + std::to_string(version);
    std::ifstream key(path + "/key", std::ios::binary);
    return {.path = path, .key = {std::istreambuf_iterator<char>(key), {}}};
}

template <typename Payload>
std::vector<Payload> samplePayloads(int version, const SetFile& file, RecordKind wanted, std::int32_t rank) {
    std::vector<Payload> found;
    sampleFolder(version).read(file, rank, [&](RecordKind kind, std::int32_t, std::string_view payload) {
        if (kind == wanted) {
            found.push_back(positional::decode<Payload>(payload).value_or(Payload()));
        }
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

MessageLedger ledgerAtCut(int version, std::uint64_t set, std::int32_t rank) {
    return {
        samplePayloads<SentCounts>(version, {.set = set, .kind = FileKind::Counts}, RecordKind::Counts, rank)
            .at(0),
        samplePayloads<ReceiveState>(version, {.set = set, .kind = FileKind::States}, RecordKind::Ledger,
                                     rank)
            .at(0),
        {}};
}

MessageLedger ledgerAfterLog(int version, std::uint64_t set, std::int32_t rank) {
    MessageLedger ledger = ledgerAtCut(version, set, rank);
    for (const LogBlock& block :
         samplePayloads<LogBlock>(version, {.set = set}, RecordKind::LogBlock, rank)) {
        countLabels(unpackCalls(block), ledger);
        EXPECT_EQ(unpackContents(block).size(), block.contentBytes);
        EXPECT_FALSE(unpackMarks(block).empty());
    }
    return ledger;
}

/// The receiver's counts without those of the sender. They are negative for the messages in flight.
std::string balanceBetween(const MessageLedger& sender, MessageLedger receiver) {
    receiver.subtract(sender.sentCounts());
    return positional::encode(receiver.receiveState());
}

TEST(ReleasedHistory, LogLeadsFromTheCountsOfOneSetToThoseOfTheNext) {
    const HistoryIndex index = readIndex(sampleFolder(1));
    EXPECT_EQ(index.hostOfRank, (std::vector<std::uint32_t>{0, 0}));
    ASSERT_TRUE(index.sets.at(1).isComplete && index.sets.at(2).isComplete);
    for (const std::int32_t rank : {0, 1}) {
        const MessageLedger logged = ledgerAfterLog(1, 2, rank);
        const MessageLedger after = ledgerAtCut(1, 3, rank);
        EXPECT_NE(positional::encode(ledgerAtCut(1, 2, rank).sentCounts()),
                  positional::encode(after.sentCounts()));
        EXPECT_EQ(positional::encode(logged.sentCounts()), positional::encode(after.sentCounts()));
        EXPECT_EQ(positional::encode(logged.receiveState()), positional::encode(after.receiveState()));
    }
}

/// The program takes a new tag for each message, so the ranks have handed counts over between the sets.
TEST(ReleasedHistory, LogOfVersion2LeadsToTheMessagesThatCrossTheNextCut) {
    constexpr std::uint64_t kSet = 6;
    ASSERT_TRUE(readIndex(sampleFolder(2)).sets.at(kSet - 1).isComplete);
    for (const std::int32_t sender : {0, 1}) {
        const std::int32_t receiver = 1 - sender;
        const MessageLedger logged = ledgerAfterLog(2, kSet, sender);
        const MessageLedger after = ledgerAtCut(2, kSet + 1, sender);
        EXPECT_GT(logged.sentChannels(), after.sentChannels());
        EXPECT_EQ(balanceBetween(logged, ledgerAfterLog(2, kSet, receiver)),
                  balanceBetween(after, ledgerAtCut(2, kSet + 1, receiver)));
    }
}

} // namespace
} // namespace stopline::history
