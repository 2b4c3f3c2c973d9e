#include "replay/debugger/job/stored/saved_places.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::replay {
namespace {

constexpr int kJobWithImages = 3;

SavedPlaces samplePlaces() {
    Target sought{{EventIndex(26), false}, {}, StopWhy::Breakpoint, 77};
    sought.mark.kind = Mark::Kind::Code;
    sought.mark.job = kJobWithImages;
    sought.mark.calls = 14;
    sought.mark.hops = {{seek::Trigger::code(0x1234), 5}};
    sought.mark.covered = 1;
    sought.mark.stops.emplace_back({.pc = 0x1234, .condition = "i == 5", .values = {{{0, "i"}, "5"}}});
    Target earlier = sought;
    earlier.stop = 78;
    earlier.mark.job = kJobWithImages - 1;
    return {{sought, {{EventIndex(9), true}, {}}},
            {{QStringLiteral("é 1"),
              QStringLiteral("a\nb"),
              RankId(1),
              QStringLiteral("a.c:1"),
              {sought, earlier}}}};
}

TEST(SavedPlaces, OnlyMarksOfTheSavedJobKeepTheirHops) {
    const SavedPlaces places =
        decodePlaces(encodePlaces(samplePlaces(), kJobWithImages), 2).value_or(SavedPlaces());
    ASSERT_EQ(places.bookmarks.size(), 1U);
    const UserBookmark& bookmark = places.bookmarks.front();
    EXPECT_EQ(bookmark.name + bookmark.note + bookmark.where, QStringLiteral("é 1a\nba.c:1"));
    EXPECT_EQ(bookmark.targets.at(0).stop, places.present.at(0).stop);
    EXPECT_NE(bookmark.targets.at(1).stop, places.present.at(0).stop);
    EXPECT_EQ(bookmark.targets.at(0).mark.job, kSavedJob);
    EXPECT_EQ(bookmark.targets.at(0).mark.hops, samplePlaces().present.at(0).mark.hops);
    const Mark& earlier = bookmark.targets.at(1).mark;
    EXPECT_EQ(earlier.job, 0);
    EXPECT_TRUE(earlier.hops.empty());
    EXPECT_EQ(earlier.stops.back().condition, "i == 5");
    EXPECT_EQ(earlier.stops.back().values.at({0, "i"}), "5");
    EXPECT_TRUE(places.present.at(1).place.inside);
}

TEST(SavedPlaces, AHopOnTheHeapNeedsItsCheckpoint) {
    SavedPlaces places = samplePlaces();
    places.bookmarks.at(0).targets.at(0).mark.hops = {{{seek::Trigger::Kind::Write, 0x5000, 8, 11}, 2}};
    const SavedPlaces decoded = decodePlaces(encodePlaces(places, kJobWithImages), 2).value_or(SavedPlaces());
    const Mark& mark = decoded.bookmarks.at(0).targets.at(0).mark;
    EXPECT_EQ(mark.hops, places.bookmarks.at(0).targets.at(0).mark.hops);
    const auto imagesAfter = [](const std::vector<std::uint64_t>& calls) {
        std::vector<trace::CheckpointInfo> images;
        for (const std::uint64_t count : calls) {
            images.emplace_back().kind = trace::CheckpointKind::BeforeCall;
            images.back().position.calls = count;
        }
        return images;
    };
    EXPECT_TRUE(hopsHoldIn(mark, imagesAfter({1, 9, 20})));
    EXPECT_FALSE(hopsHoldIn(mark, imagesAfter({1, 20})));
    EXPECT_TRUE(hopsHoldIn(decoded.present.at(0).mark, imagesAfter({1, 20})));
}

TEST(SavedPlaces, RejectsPlacesOfMoreRanks) {
    EXPECT_FALSE(decodePlaces(encodePlaces(samplePlaces(), kJobWithImages), 1));
}

TEST(SavedPlaces, DamagedBytesGiveNothingOrSoundTargets) {
    const std::string sound = encodePlaces(samplePlaces(), kJobWithImages);
    int accepted = 0;
    for (unsigned seed = 0; seed < 20'000; ++seed) {
        std::minstd_rand random(seed + 1);
        std::string bytes = sound.substr(0, seed % 16 == 0 ? random() % sound.size() : sound.size());
        for (unsigned i = 0; i <= seed % 3 && !bytes.empty(); ++i) {
            bytes[random() % bytes.size()] = char(seed % 2 == 0 ? random() % 8 : random());
        }
        for (const UserBookmark& one : decodePlaces(bytes, 2).value_or(SavedPlaces()).bookmarks) {
            ++accepted;
            ASSERT_LT(std::size_t(one.shown.value()), one.targets.size());
            for (const Target& target : one.targets) {
                ASSERT_LE(target.mark.covered, target.mark.stops.size());
                ASSERT_TRUE(target.mark.kind != Mark::Kind::Code || target.mark.stops.back().pc != 0);
            }
        }
    }
    EXPECT_GT(accepted, 1000);
}

} // namespace
} // namespace stopline::replay
