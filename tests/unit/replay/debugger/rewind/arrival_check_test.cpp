#include "replay/debugger/rewind/arrival_check.h"

#include <gtest/gtest.h>

namespace stopline::replay {

namespace {

constexpr seek::ThreadId kWorker{0x7000, 4};

ArrivalMismatch mismatchOf(Mark::Kind kind, const seek::Stop& wanted, const seek::Stop& found,
                           bool past = false, std::uint64_t event = 6) {
    Target target{{EventIndex(6), false}, {.kind = kind}};
    target.mark.stops.emplace_back(wanted);
    RankView view;
    view.place.event = EventIndex(event);
    view.location.file = QStringLiteral("/src/a.c");
    view.location.line = found.line;
    view.past = past;
    return checkArrival(target, view, found);
}

std::string problemOf(Mark::Kind kind, const seek::Stop& wanted, const seek::Stop& found) {
    return mismatchOf(kind, wanted, found).text.toStdString();
}

mi::Frame frameAt(quint64 address, const char* function) {
    mi::Frame frame;
    frame.address = address;
    frame.function = QLatin1String(function);
    return frame;
}

} // namespace

TEST(ArrivalCheck, ComparesTheEvent) {
    EXPECT_EQ(mismatchOf(Mark::Kind::Event, {}, {}, false, 7).text.toStdString(),
              "is at event 7 instead of 6");
    EXPECT_EQ(problemOf(Mark::Kind::Event, {1}, {2}), "");
}

TEST(ArrivalCheck, ComparesAddressesInCodeAndLinesInPython) {
    EXPECT_EQ(problemOf(Mark::Kind::Code, {0x10}, {0x20}), "stopped at 0x20 instead of 0x10");
    EXPECT_EQ(problemOf(Mark::Kind::Code, {.pc = 1, .line = 3}, {.pc = 1, .line = 9}), "");
    EXPECT_EQ(problemOf(Mark::Kind::Code, {.pc = 1, .python = {true}, .line = 3}, {.pc = 1, .line = 9}),
              "stopped at a.c:9 instead of line 3");
}

TEST(ArrivalCheck, ACrashMayMoveWithinItsLine) {
    EXPECT_EQ(problemOf(Mark::Kind::Signal, {.pc = 1, .line = 3}, {.pc = 2, .line = 3}), "");
    EXPECT_EQ(problemOf(Mark::Kind::Signal, {.pc = 1, .line = 3}, {.pc = 2, .line = 4}),
              "stopped at a.c:4 instead of line 3");
}

TEST(ArrivalCheck, ComparesThreadNumbersOnlyInLiveProcesses) {
    const auto differs = [](seek::ThreadId wanted, seek::ThreadId found, bool past) {
        return mismatchOf(Mark::Kind::Code, {1, wanted}, {1, found}, past).onlyThread;
    };
    EXPECT_TRUE(differs(kWorker, {}, false));
    EXPECT_TRUE(differs({}, kWorker, true));
    EXPECT_FALSE(differs(kWorker, {0x7000, 2}, true));
    EXPECT_FALSE(differs(kWorker, {0x8000, 4}, false));
    EXPECT_TRUE(differs(kWorker, {0x8000, 4}, true));
    EXPECT_FALSE(differs({seek::ThreadId::kUnknown, 0}, kWorker, true));
}

TEST(ArrivalCheck, DepthCountsRecursionButNoInlinedCalls) {
    EXPECT_EQ(depthOf({frameAt(1, "inlined"), frameAt(1, "outer"), frameAt(2, "main")}), 2);
    EXPECT_EQ(depthOf({frameAt(1, "again"), frameAt(1, "again"), frameAt(2, "main")}), 3);
}

} // namespace stopline::replay
