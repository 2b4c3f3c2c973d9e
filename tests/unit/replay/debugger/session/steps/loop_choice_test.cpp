#include "replay/debugger/session/steps/loop_choice.h"
#include "replay/debugger/session/steps/step_loop.h"

#include <gtest/gtest.h>

namespace stopline::replay::test {

using namespace Qt::StringLiterals;

namespace {

LoopText textOfFirstLoop(std::string_view path, std::string_view text) {
    return readLoopText(path, text, sourceLoops(path, text).at(0));
}

/// Each digit of `lines` is a sampled call at that line. `variables` has the values of each loop's variable.
int likelyHead(const std::vector<SourceLoop>& source, std::string_view lines,
               const std::map<int, IntegerSeries>& variables = {}, bool isOver = true) {
    std::vector<CallSample> samples;
    samples.reserve(lines.size());
    for (std::uint32_t call = 0; call < lines.size(); ++call) {
        samples.push_back({.call = call, .weight = 1, .stack = {{"a.c", lines[call] - '0', "main"}}});
    }
    std::vector<SampledLoop> loops = loopsAround(samples, [&source](const std::string&) { return source; });
    for (SampledLoop& loop : loops) {
        if (variables.contains(loop.head.line)) {
            loop.text.variables << u"i"_s;
            loop.integers[u"i"_s] = variables.at(loop.head.line);
        }
    }
    sortByLikelihood(loops, isOver);
    return loops.at(0).head.line;
}

TEST(LoopText, OfC) {
    const LoopText text = textOfFirstLoop(
        "a.c",
        "for (t = 0;\n t < n; ++t, k++)\n{\n f(s->grid.cells);\n s->cycle += 1;\n a[i]++;\n m += 10;\n}");
    EXPECT_EQ(text.variables.join(u' '), u"t k"_s);
    EXPECT_EQ(text.increments, (std::map<QString, int>{{u"s->cycle"_s, 5}}));
    EXPECT_EQ(text.bodyLines, (std::vector{4, 5, 6, 7}));
    EXPECT_TRUE(text.names.contains(u"s->grid") && text.names.contains(u"s") &&
                !text.names.contains(u"grid"));
    EXPECT_TRUE(textOfFirstLoop("a.c", "for (;;) f();").bodyLines.empty());
}

TEST(LoopText, OfFortranAndPython) {
    const LoopText fortran =
        textOfFirstLoop("a.f90", "DO 10 N = 1, 5\n RUN%STEP = RUN%STEP + 1\n10 CONTINUE\n");
    EXPECT_EQ(fortran.variables.join(u' '), u"n"_s);
    EXPECT_EQ(fortran.increments, (std::map<QString, int>{{u"run%step"_s, 2}}));
    const LoopText python = textOfFirstLoop("a.py", "for i, x in enumerate(y):\n    self.n += 1\nprint(i)\n");
    EXPECT_EQ(python.variables.join(u' '), u"i"_s);
    EXPECT_EQ(python.increments, (std::map<QString, int>{{u"self.n"_s, 2}}));
    EXPECT_EQ(python.nextLine, 3);
}

TEST(LoopChoice, TellsBlocksFromStagesSolversAndCommands) {
    using Counts = SourceLoop::Counts;
    const IntegerSeries rising{{0, 1}, {1, 2}, {2, 3}, {3, 4}};
    const IntegerSeries stages{{0, 1}, {1, 3}, {2, 1}, {3, 3}};
    const IntegerSeries blocks{{0, 1}, {1, 50}, {2, 1}, {3, 50}};
    EXPECT_EQ(likelyHead({{1, 9}, {3, 6}}, "4444", {{1, rising}, {3, blocks}}), 1);
    EXPECT_EQ(likelyHead({{1, 9, Counts::Blocks}, {3, 6}}, "4448"), 3);
    EXPECT_EQ(likelyHead({{1, 9}, {3, 6, Counts::Steps}}, "4444", {{1, rising}, {3, stages}}), 1);
    EXPECT_EQ(likelyHead({{1, 9}, {3, 6, Counts::Steps}}, "4444", {{1, rising}, {3, blocks}}), 3);
    EXPECT_EQ(likelyHead({{1, 9}, {3, 6}}, "444422", {{3, rising}}), 3);
}

TEST(LoopChoice, PrefersAFirstStepToTheSetup) {
    const std::vector<SourceLoop> source{{1, 3}, {5, 7, SourceLoop::Counts::Steps}};
    EXPECT_EQ(likelyHead(source, "222222226", {}, false), 5);
    EXPECT_EQ(likelyHead(source, "222222226", {}, true), 1);
}

TEST(StepLoop, KnowsOnlyTheScannedGaps) {
    StepLoop loop;
    loop.passes = {{.number = 0, .head = {.gap = 2, .spot = seek::Spot()}},
                   {.number = 1, .head = {.gap = 2, .ordinal = 1, .spot = seek::Spot()}},
                   {.number = 7, .head = {.gap = 20, .spot = seek::Spot()}}};
    loop.exit = LoopBorder{.gap = 23};
    loop.scanned.add({.first = 0, .end = 3});
    loop.scanned.add({.first = 18, .end = 24});
    loop.scanned.add({.first = 3, .end = 5});
    EXPECT_EQ(loop.stepAt({.gap = 2}), std::nullopt);
    EXPECT_EQ(loop.stepAt({.gap = 2, .visits = 1}), 0);
    EXPECT_EQ(loop.stepAt(LoopPosition::inCall(4)), 1);
    EXPECT_EQ(loop.stepAt(LoopPosition::inCall(5)), std::nullopt);
    EXPECT_EQ(loop.stepAt(LoopPosition::inCall(19)), std::nullopt);
    EXPECT_EQ(loop.stepAt({.gap = 23}), 7);
    EXPECT_EQ(loop.stepAt(LoopPosition::inCall(23)), std::nullopt);
}

} // namespace

} // namespace stopline::replay::test
