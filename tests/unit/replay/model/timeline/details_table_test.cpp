#include "replay/model/timeline/storage/details_table.h"
#include "replay/model/timeline/timeline.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::replay::test {
namespace {

/// Every field is set, often to an extreme value, and there are few sorts.
trace::EventDetails randomDetails(std::mt19937_64& random) {
    const auto word = [&]() -> std::uint64_t {
        const std::array<std::uint64_t, 6> words{0, 1, 0 - random() % 6, 1ULL << 31U, 1ULL << 63U, random()};
        return words.at(random() % words.size());
    };
    const auto number = [&] { return std::int32_t(word()); };
    const auto rarely = [&] { return random() % 16 == 0; };
    const auto status = [&] { return trace::Status{number(), number(), word(), rarely()}; };
    trace::EventDetails d{trace::EventKind(random() % 2),
                          trace::FunctionId(random() % 2),
                          std::uint16_t(rarely()),
                          CodeAddress{random() % 2},
                          CommIndex{std::uint32_t(word())},
                          number(),
                          number(),
                          word(),
                          number(),
                          number(),
                          word(),
                          number(),
                          number(),
                          {},
                          {},
                          trace::ErrorClass(rarely()),
                          number(),
                          rarely(),
                          status(),
                          {},
                          CommIndex{std::uint32_t(word())},
                          {std::uint32_t(word())},
                          rarely(),
                          rarely()};
    for (std::uint64_t count = rarely() ? 40 : random() % 2; count > 0; --count) {
        d.peers.push_back(number());
        d.requests.push_back({std::uint32_t(word())});
        d.completions.push_back({{std::uint32_t(word())},
                                 std::uint32_t(word()),
                                 status(),
                                 trace::ErrorClass(random() % 9),
                                 number()});
    }
    return d;
}

TEST(DetailsTable, GivesBackWhatWasAdded) {
    std::mt19937_64 random(1); // NOLINT(bugprone-random-generator-seed): the test repeats
    DetailsTable table;
    std::vector<trace::EventDetails> added;
    for (std::uint32_t id = 0; id < 5 * DetailsTable::kPlain; ++id) {
        ASSERT_EQ(table.add(added.emplace_back(randomDetails(random))), id);
    }
    trace::EventDetails buffer;
    for (std::uint32_t id = 0; id < added.size(); ++id) {
        ASSERT_EQ(table.read(id, buffer), added[id]) << id;
        ASSERT_EQ(table.sample(id).recvPeer == kAnySource, added[id].recvPeer == kAnySource) << id;
    }
    EXPECT_LT(table.samples().size(), 2 * DetailsTable::kPlain);
}

TEST(DetailsTable, ReferencesOfTheTimelineLast) {
    Timeline timeline(1);
    std::vector<const trace::EventDetails*> references;
    for (trace::EventDetails details; references.size() < std::size_t{3} * DetailsTable::kPlain;) {
        details.sendBytes = references.size();
        references.push_back(&timeline.details(RankId(0), timeline.addDetails(RankId(0), details)));
    }
    for (std::size_t i = 0; i < references.size(); ++i) {
        ASSERT_EQ(references[i]->sendBytes, i);
    }
}

} // namespace
} // namespace stopline::replay::test
