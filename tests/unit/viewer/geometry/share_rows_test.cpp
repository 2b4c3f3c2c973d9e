#include "tests/unit/viewer/support/synthetic.h"
#include "viewer/geometry/geometry_builder.h"
#include "viewer/geometry/share_rows.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::viewer::test {
namespace {

Geometry refinedGeometry(DiagramModel& model, const AxisView& view) {
    model.prepare(Axis::Time);
    Scene scene;
    scene.view = view;
    scene.layout = {model.ranks(), 50, 0, 50 * model.ranks()};
    Geometry geometry = GeometryBuilder(model, scene).build();
    refineShares(model, geometry);
    return geometry;
}

constexpr auto kSendState = std::size_t(CallStyle::Send);

TEST(ShareRows, ASteadyLoopShowsNoBands) {
    Story story(1);
    for (TimeNs at = 0; at < 5'000'000; at += 1000) {
        story.send(0, kProcNull, 0, 8, at, at + 400);
    }
    DiagramModel model;
    model.setTimeline(&story.timeline());
    for (const std::int64_t perPixel : {950, 1020, 1100, 2050, 2270, 2500, 7900, 8100, 16'300}) {
        const Geometry geometry = refinedGeometry(model, {50'000, 50'000 + 250 * perPixel, 250});
        for (const StateShares& column : geometry.shares.at(0).columns) {
            ASSERT_NEAR(column[kSendState] / 255.0, 0.4, 0.015) << perPixel;
        }
    }
}

TEST(ShareRows, EqualTheWeightedTimeOfTheCalls) {
    std::mt19937 random(4); // NOLINT(bugprone-random-generator-seed)
    Story story(1);
    DiagramModel model;
    model.setTimeline(&story.timeline());
    std::vector<bool> sending;
    const auto length = [&] { return 1 + random() % (random() % 200 == 0 ? 9000 : 20); };
    for (int i = 0; i < 6000; ++i) {
        const auto begin = TimeNs(sending.size());
        sending.insert(sending.end(), length(), true);
        story.send(0, kProcNull, 0, 8, begin, TimeNs(sending.size()));
        sending.insert(sending.end(), length(), false);
        if (random() % 300 == 0) {
            model.update();
        }
    }
    model.update();
    for (const int perPixel : {200, 900, 2500}) {
        const AxisView view{5000, 5000 + 100 * std::int64_t{perPixel}, 100};
        const Geometry geometry = refinedGeometry(model, view);
        for (std::size_t x = 0; x < 100; ++x) {
            double expected = 0;
            for (int off = -perPixel; off < perPixel; ++off) {
                expected += sending.at(std::size_t(view.unitAt(double(x) + 0.5) + off))
                                ? (1 - std::abs(off + 0.5) / perPixel) / perPixel
                                : 0;
            }
            EXPECT_NEAR(geometry.shares.at(0).columns[x][kSendState] / 255.0, expected, 0.06)
                << perPixel << ' ' << x;
        }
    }
}

TEST(ShareRows, FollowTheFilterAndALateStop) {
    Story story(2);
    story.init(1, 0, 10);
    for (TimeNs i = 0; i < 4000; ++i) {
        story.send(0, kProcNull, int(i % 2), 8, 100 * i, 100 * i + 80);
    }
    DiagramModel model;
    model.setTimeline(&story.timeline());
    const auto shareAt = [&](std::size_t x) {
        return refinedGeometry(model, {0, 500'000, 100}).shares.at(0).columns[x][kSendState] / 255.0;
    };
    EXPECT_NEAR(shareAt(50), 0.8, 0.01);
    model.setFilter({.tag = 1});
    EXPECT_NEAR(shareAt(50), 0.4, 0.01);
    story.timeline().addStop(RankId{0}, {EventIndex{4000}, 199'990, 299'990});
    model.update();
    EXPECT_EQ(shareAt(50), 0);
    EXPECT_NEAR(shareAt(95), 0.4, 0.01);
}

TEST(ShareRows, KeepAFailedCallVisible) {
    Story story(1);
    for (TimeNs i = 0; i < 9000; ++i) {
        story.send(0, kProcNull, 0, 8, 100 * i, 100 * i + 50);
        if (i == 4500) {
            trace::EventDetails details;
            details.function = trace::FunctionId::Wait;
            story.timeline().addEvent(RankId{0}, story.timeline().addDetails(RankId{0}, details), 450'060);
            details.kind = trace::EventKind::End;
            details.error = trace::ErrorClass::Truncate;
            story.timeline().addEvent(RankId{0}, story.timeline().addDetails(RankId{0}, details), 450'060);
        }
    }
    DiagramModel model;
    model.setTimeline(&story.timeline());
    EXPECT_EQ(refinedGeometry(model, {0, 900'000, 100}).strips.at(0).cells.at(0),
              (Cell{50, 1, 4501, CallStyle::Error, Severity::Error, false}));
    EXPECT_EQ(model.callNear(0, 460'000, 27'000, Axis::Time), Story::ref(0, 4501));
}

TEST(ShareRows, KeepTheUnfinishedCallOfAnotherThread) {
    Story story(1);
    trace::EventDetails blocked;
    blocked.function = trace::FunctionId::Wait;
    blocked.thread = 1;
    story.timeline().addEvent(RankId{0}, story.timeline().addDetails(RankId{0}, blocked), 0);
    for (TimeNs i = 1; i <= 1000; ++i) {
        story.send(0, kProcNull, 0, 8, 100 * i, 100 * i + 50);
    }
    DiagramModel model;
    model.setTimeline(&story.timeline());
    EXPECT_TRUE(refinedGeometry(model, {0, 100'000, 200}).boxes.at(0).unfinished);
    const Geometry near = refinedGeometry(model, {49'990, 50'090, 1000});
    ASSERT_EQ(near.boxes.size(), 2U);
    EXPECT_TRUE(near.boxes[0].unfinished);
    EXPECT_EQ(std::tuple(near.boxes[1].call, near.boxes[1].x0, near.boxes[1].x1), std::tuple(500U, 100, 600));
}

TEST(StateIndex, CoarseBlocksTakeLessMemoryAndStillFindEvents) {
    Story story = haloStory(1, 3000);
    const EventReader reader(&story.timeline());
    const EventIndex last = story.timeline().lastEvent(RankId{0});
    StateIndex index(reader, RankId{0}, Axis::Events, EventIndex{1});
    index.extend(EventIndex{1000});
    index.coarsen(256);
    while (index.extend(last) > 0) {
    }
    EXPECT_LT(index.bytes(), last.value() / 4);
    EXPECT_EQ(index.bracket(1000 * kUnitsPerEvent, last), std::pair(EventIndex{769}, EventIndex{1025}));
}

} // namespace
} // namespace stopline::viewer::test
