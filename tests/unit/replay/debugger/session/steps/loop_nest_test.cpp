#include "replay/debugger/session/steps/loop_nest.h"

#include <array>
#include <cstdint>
#include <gtest/gtest.h>
#include <random>
#include <vector>

namespace stopline::replay::test {

namespace {

using enum SourceLoop::Counts;

std::string loopLines(std::string_view path, std::string_view text) {
    std::string all;
    for (const SourceLoop& loop : sourceLoops(path, text)) {
        all += std::to_string(loop.first) + '-' + std::to_string(loop.last) + ' ';
    }
    return all;
}

/// Each digit is a call at that line. The result has "HEADxCOUNT" for each loop.
std::string nestOf(const std::vector<SourceLoop>& loops, std::string_view lines, std::uint64_t site = 1,
                   bool isOver = true) {
    LoopNest nest([&loops](const std::string& /*file*/) { return loops; });
    for (std::uint32_t call = 0; call < lines.size(); ++call) {
        nest.add(call, {{"a.c", 50, "main"}, {"a.c", lines[call] - '0', "advance"}}, site);
    }
    std::string all;
    for (const NestedLoop& loop : nest.loops(isOver)) {
        all += std::to_string(loop.head.line) + 'x' + std::to_string(loop.starts.size()) + ' ';
    }
    return all;
}

TEST(LoopNest, FindsTheOpeningAfterAPartialIteration) {
    const auto openingLine = [](std::uint32_t firstCall, std::string_view lines) {
        LoopNest nest([](const std::string& /*file*/) { return std::vector<SourceLoop>{{1, 9}, {4, 6}}; });
        for (std::uint32_t i = 0; i < lines.size(); ++i) {
            nest.add(firstCall + i, {{"a.c", lines[i] - '0', "main"}}, 1);
        }
        return nest.loops().front().opening.front().line;
    };
    EXPECT_EQ(openingLine(100, "82828"), 2);
    EXPECT_EQ(openingLine(100, "8558558"), 3); // before the inner loop
    EXPECT_EQ(openingLine(1, "82828"), 8);     // the whole run is known
}

TEST(SourceLoops, OfC) {
    EXPECT_EQ(loopLines("a.c", "for (;;) {\n while (a)\n if (b) c();\n else d(\"}\");\n e();\n}"),
              "1-6 2-4 ");
    EXPECT_EQ(loopLines("a.c", "do {\n a();\n} while (b);\ndo { c(); } while (0);"), "1-3 ");
    EXPECT_EQ(loopLines("a.c", "while (a) {\n#if X\nif (b) {\n#else\nif (c) {\n#endif\n}\n}\nd();"), "1-8 ");
}

TEST(SourceLoops, OfFortran) {
    EXPECT_EQ(loopLines("a.f90", "time: DO\n done = 1\n do while (a)\n enddo\nEND DO time\n"), "1-5 3-4 ");
    EXPECT_EQ(loopLines("a.f", "      do 10 i=1,n\n      do 10, j=1,n\n      x=1\n   10 continue\n"),
              "1-4 2-4 ");
}

TEST(SourceLoops, TellTheirCounters) {
    const auto inC = [](std::string_view text) { return sourceLoops("a.c", text).front().counts; };
    EXPECT_EQ(inC("for (i = 0; i < s->nSteps; ++i) f();"), Steps);
    EXPECT_EQ(inC("while (time < stop) f();"), Steps);
    EXPECT_EQ(inC("while (!done) {\n t += dt;\n}"), Steps);
    EXPECT_EQ(inC("for (step = 0; step < n; step += rate) f();"), Blocks);
    EXPECT_EQ(inC("while (step < n) {\n f();\n step += 10;\n}"), Blocks);
    EXPECT_EQ(inC("for (i = 0; i < n; i += step) f(step);"), Unknown);
    EXPECT_EQ(inC("for (i = 0; i < substeps; ++i) f();"), Unknown);
    EXPECT_EQ(inC("while (a) {\n while (b) {\n ++step;\n }\n}"), Unknown);
    EXPECT_EQ(sourceLoops("a.f90", "DO\n STEP = STEP + 1\nEND DO\n").front().counts, Steps);
    EXPECT_EQ(sourceLoops("a.f90", "do i = 1, n, step\nend do\n").front().counts, Unknown);
}

TEST(SourceLoops, SurviveRandomText) {
    constexpr std::array kWords{"for", "do",  "while", "if",    "else", "(", ")",    "{",  "}", ";", "\n",
                                "\n#", "end", "10",    "endif", "\"",   "&", "step", "+=", ",", "="};
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed)
    for (int round = 0; round < 5000; ++round) {
        std::string text;
        for (auto left = random() % 40; left > 0; --left) {
            text.append(kWords.at(random() % kWords.size())) += ' ';
        }
        for (const char* path : {"a.c", "a.f", "a.f90"}) {
            for (const SourceLoop& loop : sourceLoops(path, text)) {
                ASSERT_TRUE(loop.first >= 1 && loop.first <= loop.last) << text;
            }
        }
    }
}

TEST(LoopNest, TellsAnInnerLoopFromARareCall) {
    EXPECT_EQ(nestOf({{1, 9}, {3, 6}}, "245454524545245"), "1x3 3x6 ");
    EXPECT_EQ(nestOf({{1, 9}}, "245454524545245"), "1x6 ");
}

TEST(LoopNest, FindsTheLoopInACaller) {
    EXPECT_EQ(nestOf({{3, 6}, {40, 60}}, "44484848"), "40x3 3x5 ");
}

TEST(LoopNest, DoesNotCountTheCallsOfALibrary) {
    EXPECT_EQ(nestOf({{1, 9}}, "4448844484488", 0), "1x3 ");
}

TEST(LoopNest, CountsRoundsOverTheNeighbours) {
    LoopNest nest([](const std::string& /*file*/) { return std::vector<SourceLoop>{{1, 9}, {3, 6}}; });
    std::uint32_t call = 0;
    for (int step = 0; step < 22; ++step) {
        for (const std::uint64_t peer : {7U, 7U, 2U, 5U}) {
            nest.add(call++, {{"a.c", 4}}, 1, peer);
        }
        if (step % 10 == 0) {
            nest.add(call++, {{"a.c", 8}}, 1);
        }
    }
    EXPECT_EQ(nest.loops().front().starts.size(), 22U);
}

TEST(LoopNest, TellsBlocksOfStepsFromStagesAndSolvers) {
    const std::string block = "244444444";
    EXPECT_EQ(nestOf({{1, 9, Blocks}, {3, 6, Steps}}, "24442444"), "3x6 1x2 ");
    EXPECT_EQ(nestOf({{1, 9}, {3, 6, Steps}}, block + block + "244"), "3x18 1x3 ");
    EXPECT_EQ(nestOf({{1, 9, Steps}, {3, 6, Steps}}, block + block), "1x2 3x16 ");
    EXPECT_EQ(nestOf({{1, 9}, {3, 6, Steps}}, "24442444"), "1x2 3x6 ");
    EXPECT_EQ(nestOf({{1, 9}, {3, 6, Steps}}, block + "244" + block), "1x3 3x18 ");
}

TEST(LoopNest, PrefersAFirstStepToTheSetup) {
    const std::string calls = std::string(50, '2') + '6';
    EXPECT_EQ(nestOf({{1, 3}, {5, 9, Steps}}, calls, 1, false), "5x1 1x50 ");
    EXPECT_EQ(nestOf({{1, 3}, {5, 9, Steps}}, calls, 1, true), "1x50 ");
    EXPECT_EQ(nestOf({{1, 3, Steps}, {5, 9, Steps}}, calls, 1, false), "1x50 ");
    EXPECT_EQ(nestOf({{1, 3}, {5, 9}}, calls, 1, false), "1x50 ");
}

TEST(LoopNest, PutsALoopOverCommandsLast) {
    EXPECT_EQ(nestOf({{1, 9}, {3, 6}}, "222" + std::string(50, '4') + "2"), "3x50 1x4 ");
    const std::string setup(20, '2');
    EXPECT_EQ(nestOf({{1, 9}, {3, 6, Steps}}, setup + "444442"), "3x5 1x21 ");
    EXPECT_EQ(nestOf({{1, 9}, {3, 6, Steps}}, setup + "444422244442"), "3x8 1x24 ");
    EXPECT_EQ(nestOf({{1, 9, Steps}, {3, 6, Steps}}, setup + "444442"), "1x21 3x5 ");
    EXPECT_EQ(nestOf({{1, 9}, {3, 6}}, setup + "444442"), "1x21 3x5 ");
}

} // namespace

} // namespace stopline::replay::test
