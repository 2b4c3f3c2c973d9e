#include "replay/protocol/mark.h"
#include "replay/protocol/wire.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::seek {

namespace {

Mark randomMark(std::minstd_rand& random) {
    Mark mark{random() % 9};
    for (auto left = random() % 5; left > 0; --left) {
        mark = mark.then(Trigger::code(random() % 3), 1 + random() % 4);
    }
    for (auto left = random() % 5; left > 0; --left) {
        Stop& stop = mark.stops.emplace_back({random(), {random() % 2}});
        stop.first = random() % 4 != 0;
        stop.cells = {{random(), std::string(random() % 9, 'x')}};
        if (stop.thread.pointer != 0) {
            stop.state = {{random(), random()}, {random(), "top of stack"}, stop.cells, {{random(), "four"}}};
        }
        if (random() % 3 == 0) {
            stop.python = {true, random(), random(), {{~std::uint64_t{random()}, random(), random()}}};
        }
    }
    mark.covered = random() % (mark.stops.size() + 1);
    return mark;
}

template <typename Stops>
std::vector<Address> addressesOf(const Stops& stops) {
    std::vector<Address> all;
    all.reserve(stops.size());
    for (const Stop& stop : stops) {
        all.push_back(stop.pc);
    }
    return all;
}

} // namespace

TEST(Mark, SplitsAtEveryOccurrence) {
    const Mark whole = Mark{7}.then(Trigger::code(1), 2).then(Trigger::code(1)).then(Trigger::code(2), 4);
    ASSERT_EQ(whole.hops.size(), 2U);
    for (std::uint64_t back = 0; back <= 7; ++back) {
        Mark part = whole.back(back);
        EXPECT_EQ(part.length(), 7 - back);
        EXPECT_TRUE(part.leadsTo(whole));
        EXPECT_EQ(whole.leadsTo(part), back == 0);
        for (const Hop& hop : whole.after(part)) {
            part = part.then(hop.trigger, hop.count);
        }
        EXPECT_EQ(part, whole);
    }
    EXPECT_TRUE(Mark::endOf(6).leadsTo(whole));
    EXPECT_FALSE(Mark{8}.leadsTo(whole));
    EXPECT_FALSE(Mark{7}.then(Trigger::code(2)).leadsTo(whole));
}

TEST(Mark, BranchesOfAStopListStayApart) {
    for (unsigned seed = 1; seed <= 50; ++seed) {
        std::minstd_rand random(seed);
        std::vector<std::pair<StopList, std::vector<Address>>> history(1);
        for (Address pc = 1; pc <= 100; ++pc) {
            auto [list, model] = history[random() % history.size()];
            if (!model.empty() && random() % 4 == 0) {
                list.detachBack().pc = model.back() = pc;
            } else {
                list.emplace_back({pc});
                model.push_back(pc);
            }
            history.emplace_back(list, model);
        }
        for (const auto& [list, model] : history) {
            ASSERT_EQ(addressesOf(list), model) << "seed " << seed;
        }
    }
}

TEST(Mark, CopiesShareStopsAndLateFacts) {
    StopList list;
    list.emplace_back({1});
    const StopList early = list;
    list.back().depth = 7;
    list.emplace_back({2});
    EXPECT_EQ(early.back().depth, 7);
    EXPECT_EQ(early.begin(), list.begin());
    EXPECT_NE(early, list);
}

TEST(Mark, OnlyPendingStopsDecideWhetherItIsTraceable) {
    Mark mark;
    mark.stops.emplace_back({.pc = 1, .first = false});
    mark.stops.emplace_back({.pc = 2, .first = true});
    EXPECT_FALSE(mark.isTraceable());
    mark.covered = 1;
    EXPECT_TRUE(mark.isTraceable());
    mark.stops.back().unanswered = 1;
    EXPECT_FALSE(mark.isTraceable());
    mark.stops.back() = {.pc = 2, .thread = {0x7000, 2}, .first = true};
    EXPECT_FALSE(mark.isTraceable());
}

TEST(Mark, HopsNameTheThread) {
    EXPECT_EQ(Mark{1}.then(Trigger::code(5)).threadOfHops().pointer, 0U);
    const Mark worker = Mark{1}.then({Trigger::Kind::Thread, 0x7000}).then(Trigger::code(5));
    EXPECT_EQ(worker.threadOfHops().pointer, 0x7000U);
    EXPECT_EQ(worker.then({Trigger::Kind::Store, 8}).threadOfHops().pointer, ThreadId::kUnknown);
}

TEST(Mark, TheSeekerGetsThePendingStops) {
    for (unsigned seed = 1; seed <= 500; ++seed) {
        SCOPED_TRACE(seed);
        std::minstd_rand random(seed);
        const Mark mark = randomMark(random);
        const Mark read = wire::decode<Mark>(wire::encode(mark.trimmed())).value();
        EXPECT_EQ(read.text(), mark.text());
        EXPECT_EQ(addressesOf(read.pending()), addressesOf(mark.pending()));
        EXPECT_EQ(read.isTraceable(), mark.isTraceable());
        if (mark.stops.size() > 0) {
            EXPECT_EQ(read.stops.back().python, mark.stops.back().python);
            EXPECT_EQ(read.stops.back().thread.pointer, mark.stops.back().thread.pointer);
        }
    }
}

TEST(Mark, DecodingSurvivesDamage) {
    for (unsigned seed = 1; seed <= 5000; ++seed) {
        SCOPED_TRACE(seed);
        std::minstd_rand random(seed);
        std::string bytes = wire::encode(randomMark(random));
        EXPECT_FALSE(wire::decode<Mark>(bytes.substr(0, random() % bytes.size())));
        bytes[random() % bytes.size()] = static_cast<char>(random());
        if (const auto accepted = wire::decode<Mark>(bytes)) {
            EXPECT_TRUE(wire::decode<Mark>(wire::encode(*accepted)));
            EXPECT_EQ(addressesOf(accepted->trimmed().pending()), addressesOf(accepted->pending()));
        }
    }
}

} // namespace stopline::seek
