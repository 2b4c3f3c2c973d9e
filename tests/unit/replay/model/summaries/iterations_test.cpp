#include "replay/model/summaries/iteration_search.h"
#include "tests/unit/replay/support/program.h"
#include "tests/unit/replay/support/script.h"

#include <gtest/gtest.h>

namespace stopline::replay::test {
namespace {

std::string repeated(const std::string& body, std::size_t times) {
    std::string all;
    while (times-- > 0) {
        all += body;
    }
    return all;
}

/// "COUNTxLENGTH@FIRST" of a loop, then "NUMBER:CALL" of each differing iteration.
std::string loopSummary(const Job& job, std::size_t loop = 0) {
    const Timeline timeline = job.timeline();
    IterationSearch search(timeline, RankId{0}, loop);
    while (!search.advance(Deadline(std::chrono::milliseconds(0)))) {
    }
    const auto found = search.iterations();
    if (!found) {
        return "none";
    }
    EXPECT_EQ(found->count(), found->loop().iterations);
    std::string summary = std::to_string(found->count()) + "x" + std::to_string(found->loop().length) + "@" +
                          std::to_string(found->calls(1).first);
    for (auto number = found->nextDiffering(0); number; number = found->nextDiffering(*number)) {
        summary += " " + std::to_string(*number) + ":" +
                   std::to_string(found->difference(*number)->call.call.value());
        EXPECT_EQ(found->numberAt(found->calls(*number).end - 1), *number);
    }
    return summary;
}

/// Each letter is a call site.
std::string loopSummary(const std::string& sites, std::size_t loop = 0) {
    Job job(1, false);
    for (const char site : sites) {
        EventDetails begin;
        begin.function = FunctionId::Wait;
        begin.site = CodeAddress{std::uint64_t(site)};
        job[0].both(begin);
    }
    return loopSummary(job, loop);
}

TEST(Iterations, NeedRepetition) {
    EXPECT_EQ(loopSummary(""), "none");
    EXPECT_EQ(loopSummary("iabcabf"), "none");
    EXPECT_EQ(loopSummary("iababab"), "3x2@1");
}

TEST(Iterations, BeginAtTheTopOfTheOuterLoop) {
    const std::string step = repeated("ab", 30) + repeated("cd", 30) + "e";
    EXPECT_EQ(loopSummary("i" + repeated(step, 100) + "f"), "100x121@1");
    EXPECT_EQ(loopSummary("i" + step + "xy" + repeated(step, 100) + "f"), "100x121@124") << "after a warm-up";
    EXPECT_EQ(loopSummary("iex" + step + "yex" + repeated(step, 100)), "100x121@127")
        << "setup calls part of the body";
    EXPECT_TRUE(loopSummary("i" + repeated(step, 100), 1).starts_with("3000x2@1 "));
    EXPECT_EQ(loopSummary("i" + repeated("ababcdcd", 50)), "50x8@1") << "no site is called once a step";
}

TEST(Iterations, AnUnfinishedLastOneDiffersOnlyByItsCalls) {
    EXPECT_EQ(loopSummary(repeated("abcd", 20) + "ab"), "21x4@0");
    EXPECT_EQ(loopSummary(repeated("abcd", 20) + "ax"), "21x4@0 21:81");
}

TEST(Iterations, ListTheLoopAroundASolver) {
    std::string first = "i";
    std::string last = "i";
    for (std::size_t sweeps = 5; sweeps < 10; ++sweeps) {
        first += "x" + repeated("ab", sweeps);
        last += repeated("ab", sweeps) + "x";
    }
    EXPECT_EQ(loopSummary(first, 1), "5x14@1");
    EXPECT_EQ(loopSummary(last, 1), "5x16@1");
}

TEST(Iterations, AreNotCutByAFunctionThatEachCallsTwice) {
    const std::string step = "hbcdefgijh";
    std::string sites;
    for (const std::size_t steps : {3U, 7U, 4U, 6U, 5U, 8U, 2U, 9U, 1U, 5U, 3U, 7U}) {
        sites += "xy" + repeated(step, steps);
    }
    const std::string summary = loopSummary(sites);
    EXPECT_TRUE(summary.starts_with("60x10@")) << summary;
}

TEST(Iterations, FindExtraAndMissingCalls) {
    const std::string some = repeated("abcd", 10);
    EXPECT_EQ(loopSummary(some + "abcdx" + some + "abc" + some), "32x4@0 11:44 22:88");
}

TEST(Iterations, CountStepsThatBeginDifferently) {
    EXPECT_EQ(loopSummary("i" + repeated("abcd", 9) + "xyzcd" + repeated("abcd", 10) + "xyzcd"),
              "21x4@1 10:37 21:82");
}

TEST(Iterations, CompareOnlyArgumentsThatAreUsuallyEqual) {
    Job job(3);
    for (int i = 1; i <= 40; ++i) {
        job[0].send(i == 30 ? 2 : 1, i, i == 1 ? 16 : 8);
        job[0].recv(1, i);
    }
    EXPECT_EQ(loopSummary(job), "40x2@1 1:1 30:59");
}

TEST(Iterations, FindAFaultInRandomBodies) {
    Random random(3); // NOLINT(bugprone-random-generator-seed)
    for (int round = 0; round < 100; ++round) {
        std::string body = "A";
        for (std::size_t i = 2 + below(random, 30); i > 0; --i) {
            body += char('a' + below(random, 8));
        }
        const std::size_t good = 2 + below(random, 30);
        const std::size_t fault = good * body.size() + 1 + below(random, body.size() - 1);
        std::string sites = repeated(body, 50);
        sites[fault] = 'X';
        EXPECT_EQ(loopSummary(sites), "50x" + std::to_string(body.size()) + "@0 " + std::to_string(good + 1) +
                                          ":" + std::to_string(fault))
            << body;
    }
}

} // namespace
} // namespace stopline::replay::test
