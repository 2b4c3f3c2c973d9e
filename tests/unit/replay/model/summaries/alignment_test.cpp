#include "replay/model/summaries/alignment.h"
#include "tests/unit/replay/support/program.h"
#include "tests/unit/replay/support/script.h"
#include "tests/unit/replay/support/simulator.h"

#include <gtest/gtest.h>

namespace stopline::replay::test {
namespace {

/// One text for each rank, in which a letter is a call site. Capitals are collectives of all ranks.
Timeline timelineOfSites(const std::vector<std::string>& ranks) {
    Job job(std::int32_t(ranks.size()), false);
    for (std::size_t rank = 0; rank < ranks.size(); ++rank) {
        for (const char site : ranks[rank]) {
            EventDetails begin;
            begin.function = site <= 'Z' ? FunctionId::Barrier : FunctionId::Wait;
            begin.comm = site <= 'Z' ? kWorld : kNoComm;
            begin.site = CodeAddress{(rank << 20) + std::uint64_t(site)}; // as with randomised addresses
            job[std::int32_t(rank)].both(begin);
        }
    }
    return job.timeline();
}

Alignment alignedWith(const Timeline& timeline, const Moment& moment) {
    Alignment alignment(timeline, moment);
    while (!alignment.advance(Deadline(std::chrono::milliseconds(0)))) {
    }
    return alignment;
}

Moment momentAt(int rank, std::uint32_t call, Moment::Side side = Moment::Side::Before) {
    return {{RankId{rank}, CallIndex{call}}, side};
}

/// Rank 1's sites, with `(` before or `)` after the call at its place.
std::string placeOfSecond(const std::string& first, std::string second, const Moment& moment) {
    const Timeline timeline = timelineOfSites({first, second});
    const std::uint64_t event = alignedWith(timeline, moment).nearestCut().cut[1].event.value();
    return second.insert(event / 2, event % 2 == 1 ? "(" : ")");
}

TEST(Alignment, PutsAllRanksAtTheSameCollective) {
    EXPECT_EQ(placeOfSecond("IAAA", "IAAA", momentAt(0, 2)), "IA(AA");
    EXPECT_EQ(placeOfSecond("IAxAxA", "IAAA", momentAt(0, 3, Moment::Side::After)), "IAA)A");
}

TEST(Alignment, CountsIterationsWithoutCollectives) {
    EXPECT_EQ(placeOfSecond("IswswswF", "IswswswF", momentAt(0, 5)), "Iswsw(swF");
    EXPECT_EQ(placeOfSecond("IswswswF", "IsswsswsswF", momentAt(0, 4)), "Isswss(wsswF") << "more neighbours";
    EXPECT_EQ(placeOfSecond("IswswswF", "IsswsswsswF", momentAt(0, 5)), "Isswssw(sswF");
    EXPECT_EQ(placeOfSecond("IlwlwlwF", "IrwrwrwF", momentAt(0, 3)), "Irw(rwrwF") << "the other boundary";
    EXPECT_EQ(placeOfSecond("IssssssF", "IsssF", momentAt(0, 5)), "Iss(sF") << "nothing is steady";
}

TEST(Alignment, TellsIterationsApart) {
    using enum Moment::Side;
    const Timeline timeline = timelineOfSites({"IabAabAabAF", "IabAabAabAF"});
    const Alignment alignment = alignedWith(timeline, momentAt(0, 4));
    EXPECT_EQ(alignment.iterationOrder(momentAt(1, 3, After)), -1);
    EXPECT_EQ(alignment.iterationOrder(momentAt(1, 3, Between)), 0);
    EXPECT_EQ(alignment.iterationOrder(momentAt(1, 4)), 0);
    EXPECT_EQ(alignment.iterationOrder(momentAt(1, 6, After)), 0);
    EXPECT_EQ(alignment.iterationOrder(momentAt(1, 7)), 1);
    EXPECT_TRUE(alignment.isLevel(momentAt(1, 3, Between)));
    EXPECT_FALSE(alignment.isLevel(momentAt(1, 5)));
}

TEST(Alignment, SeesARankThatHasNotComeSoFar) {
    const Timeline timeline = timelineOfSites({"Iababab", "Iab"});
    const Alignment alignment = alignedWith(timeline, momentAt(0, 5));
    EXPECT_EQ(alignment.iterationOrder(momentAt(1, 2, Moment::Side::Between)), -1);
    EXPECT_EQ(alignment.nearestCut().cut[1], Place{EventIndex{6}});
}

/// Rank 0 sends three messages to each of three workers in turn. Its call 1 is the first send.
Timeline timelineOfMaster() {
    Job job(4);
    for (int worker = 1; worker <= 3; ++worker) {
        for (int row = 0; row < 3; ++row) {
            job[0].send(worker);
            job[std::size_t(worker)].recv(0);
        }
    }
    return job.timeline();
}

TEST(Alignment, PlacesAWorkerByItsNearestMessage) {
    const Timeline timeline = timelineOfMaster();
    const auto nearest = [&](const Point& point) {
        return text(alignedWith(timeline, Moment::of(point)).nearestCut());
    };
    // Worker 1 has all its messages, worker 2 is at the point's message, and worker 3 before its first one.
    EXPECT_EQ(nearest(before(0, 5)), "11 8 5 3");
    EXPECT_EQ(nearest(after(0, 5)), "12 8 6 3");
    // The master is at the worker's message, and the other workers have only done what that needs.
    EXPECT_EQ(alignedWith(timeline, momentAt(2, 2)).nearestCut().cut[0], Place{EventIndex{11}});
}

TEST(Alignment, IsClosedAndBetweenTheFrontiersOfRandomPrograms) {
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
        Random random(seed);
        const Program program = randomProgram(random);
        RunOptions options;
        options.seed = seed;
        const Outcome outcome = run(program, options);
        if (outcome.ambiguous) {
            continue;
        }
        const Timeline timeline = load(outcome.trace);
        for (int trial = 0; trial < 8; ++trial) {
            const RankId rank{std::int32_t(below(random, std::size_t(timeline.rankCount())))};
            const Point point{{rank, CallIndex{std::uint32_t(below(random, timeline.callCount(rank)))}},
                              chance(random, 50)};
            const Cut cut = alignedWith(timeline, Moment::of(point)).nearestCut().cut;
            const Cut past = timeline.pastFrontier(point).cut;
            const Cut future = timeline.futureFrontier(point).cut;
            ASSERT_TRUE(timeline.isClosed(cut)) << seed;
            ASSERT_EQ(cut[std::size_t(rank.value())], timeline.placeOf(point)) << seed;
            for (std::size_t i = 0; i < cut.size(); ++i) {
                ASSERT_TRUE(past[i] <= cut[i] && cut[i] <= future[i]) << seed;
            }
        }
    }
}

} // namespace
} // namespace stopline::replay::test
