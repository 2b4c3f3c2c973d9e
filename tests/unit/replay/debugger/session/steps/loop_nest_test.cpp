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

TEST(LoopNest, FindsALoopWhoseIterationsTheStacksHide) {
    const auto hiddenOf = [](std::string_view lines) {
        LoopNest nest([](const std::string& /*file*/) { return std::vector<SourceLoop>{{1, 9}, {3, 6}}; });
        for (std::uint32_t call = 0; call < lines.size(); ++call) {
            nest.add(call, {{"a.c", lines[call] - '0', "main"}});
        }
        return nest.hiddenLoops();
    };
    ASSERT_EQ(hiddenOf("454545").size(), 1U);
    EXPECT_EQ(hiddenOf("454545").front().head.line, 1);
    EXPECT_TRUE(hiddenOf("245245").empty());
}

} // namespace

} // namespace stopline::replay::test
