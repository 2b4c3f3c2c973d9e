#include "tracelib/preload/logs/data/input_finder.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace stopline::preload {
namespace {

using trace::InputRecord;

class InputFinderTest : public testing::Test {
  protected:
    static constexpr std::int64_t kNotFound = -1;

    /// The result of an input is its index.
    void add(std::uint64_t key, std::uint64_t event = 0, bool byOtherThread = false) {
        InputRecord& record = records.emplace_back();
        record.header = {0, sizeof record, 1, event, trace::kInputRecord, 7};
        record.store = {trace::EffectKind::Store, 0, 0, 0, InputRecord::kStoredBytes};
        record.key = key;
        record.result = std::ssize(records) - 1;
        record.byOtherThread = byOtherThread ? 1 : 0;
        record.header.checksum = trace::recordChecksum(record.header);
    }
    const InputRecord* find(const InputQuery& query) {
        return InputFinder{std::as_bytes(std::span(records)), 0, 0, 0, &vain}.find(query, 0, cursor);
    }
    std::int64_t answer(const InputQuery& query) {
        const InputRecord* found = find(query);
        return found != nullptr ? found->result : kNotFound;
    }
    std::int64_t answerToMain(std::uint64_t key) { return answer({.key = key, .mainThread = true}); }

    std::vector<InputRecord> records;
    std::uint64_t cursor = 0;
    VainSearches vain;
};

TEST_F(InputFinderTest, RepeatedQuestionsGetTheirAnswersInOrder) {
    for (const std::uint64_t key : {5, 6, 5}) {
        add(key);
    }
    EXPECT_EQ(answerToMain(5), 0);
    EXPECT_EQ(answerToMain(5), 2);
    EXPECT_EQ(answerToMain(5), kNotFound);
}

TEST_F(InputFinderTest, TheMainThreadTakesOverTheWorkOfAnother) {
    add(5, 0, true);
    add(6);
    EXPECT_EQ(answerToMain(6), 1);
    EXPECT_EQ(answerToMain(5), 0);
}

TEST_F(InputFinderTest, TheMainThreadFindsItsOwnWorkAfterThatOfAnother) {
    add(6);
    add(5, 0, true);
    EXPECT_EQ(answerToMain(5), 1);
    EXPECT_EQ(answerToMain(6), 0);
}

TEST_F(InputFinderTest, OnlyOtherThreadsLookBeyondTheNextEvent) {
    add(5, 2, true);
    EXPECT_EQ(answerToMain(5), kNotFound);
    EXPECT_EQ(answer({.key = 5}), 0);
}

TEST_F(InputFinderTest, AnOutputMayHaveAnotherName) {
    add(5);
    EXPECT_EQ(answer({.key = 6, .function = 8, .mainThread = true, .anyName = true}), kNotFound);
    EXPECT_EQ(answer({.key = 6, .function = 7, .mainThread = true, .anyName = true}), 0);
}

TEST_F(InputFinderTest, AMissingInputIsSoughtOnlyInNewRecords) {
    add(6);
    add(6);
    EXPECT_EQ(answerToMain(5), kNotFound);
    EXPECT_EQ(answerToMain(4), kNotFound);
    records.clear(); // no log changes, so this shows what is read again
    for (const std::uint64_t key : {5, 4, 5}) {
        add(key);
    }
    EXPECT_EQ(answerToMain(4), kNotFound);
    EXPECT_EQ(answerToMain(5), 2);
}

TEST_F(InputFinderTest, VainSearchesChangeNoAnswer) {
    int missing = 0;
    for (unsigned seed = 0; seed < 300; ++seed) {
        std::mt19937 random(seed);
        records.clear();
        cursor = 0;
        vain = {};
        std::uint64_t loggedEvent = 0;
        std::uint64_t event = 0;
        std::uint64_t afterEvent = 0;
        std::uint64_t plainCursor = 0;
        const unsigned keys = 2 + seed % 50;
        for (int turn = 0; turn < 300; ++turn) {
            if (random() % 2 == 0) {
                loggedEvent += random() % 30 == 0 ? 1 : 0;
                add(random() % keys, loggedEvent, random() % 40 == 0);
            }
            if (event < loggedEvent && random() % 40 == 0) {
                ++event;
                const auto first = std::ranges::find_if(
                    records, [event](const InputRecord& one) { return one.header.event == event; });
                afterEvent = static_cast<std::uint64_t>(first - records.begin()) * sizeof(InputRecord);
            }
            const InputQuery query{.key = random() % keys, .mainThread = random() % 8 != 0};
            const auto stream = std::as_bytes(std::span(records));
            const InputFinder plain{stream, 0, afterEvent, afterEvent};
            const InputFinder remembering{stream, 0, afterEvent, afterEvent, &vain};
            const InputRecord* expected = plain.find(query, event, plainCursor);
            ASSERT_EQ(remembering.find(query, event, cursor), expected) << "seed " << seed;
            missing += expected == nullptr ? 1 : 0;
        }
    }
    EXPECT_GT(missing, 10'000);
}

TEST_F(InputFinderTest, FuzzedDataStaysInsideItsRecord) {
    int found = 0;
    for (unsigned seed = 0; seed < 20'000; ++seed) {
        std::mt19937 random(seed);
        records.clear();
        cursor = 0;
        vain = {};
        add(5);
        const auto bytes = std::as_writable_bytes(std::span(records));
        for (int i = 0; i < 3; ++i) {
            bytes[random() % bytes.size()] = std::byte(random() % 12 * 8);
        }
        records[0].header.function = trace::kInputRecord;
        records[0].header.checksum = trace::recordChecksum(records[0].header);
        if (const InputRecord* input = find({.key = 5})) {
            ++found;
            ASSERT_EQ(input->data().size(), 0U);
        }
    }
    EXPECT_GT(found, 1000);
}

} // namespace
} // namespace stopline::preload
