#include "replay/model/source_versions/source_versions.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::parting {
namespace {

using namespace Qt::StringLiterals;
using Lines = std::vector<std::pair<int, int>>;

Lines linesOfStatements(const QString& name, const QString& text) {
    Lines lines;
    const SourceText source(name, text);
    for (const SourceText::Statement& one : source.statements()) {
        lines.emplace_back(one.first, one.last);
    }
    return lines;
}

SourceVersions versionsOf(const QString& bad, const std::optional<QString>& good) {
    return {{{"/new/a.c"}, {"/old/a.c"}},
            [bad, good](Run run, const std::string&) { return run == parting::Run::Bad ? bad : good; }};
}

TEST(SourceText, JoinsTheLinesOfAStatement) {
    EXPECT_EQ(
        linesOfStatements(
            u"a.c"_s, u"for (i = 0;\n i < n; i++)\n x = f(a) // ;\n + \"(\"; /* a\n b; */\n\n#if A\n}\n"_s),
        (Lines{{1, 2}, {3, 4}, {7, 7}, {8, 8}}));
    EXPECT_EQ(linesOfStatements(u"a.F90"_s, u"x = a & ! note\n! more\n + b\ny = '!'\n"_s),
              (Lines{{1, 3}, {4, 4}}));
    EXPECT_EQ(linesOfStatements(u"a.f"_s, u"      x = a\nc note\n     > + b\n      y = 1\n"_s),
              (Lines{{1, 3}, {4, 4}}));
}

TEST(SourceText, SurvivesAnyText) {
    const QString alphabet = u"\n\n\n   ;{}()\"'\\/*!&#$c0if"_s;
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): repeatable
    for (int round = 0; round < 3000; ++round) {
        QString text;
        for (auto length = random() % 60; length > 0; --length) {
            text += alphabet[qsizetype(random() % std::size_t(alphabet.size()))];
        }
        for (const QString& name : {u"a.c"_s, u"a.f"_s, u"a.f90"_s}) {
            int before = 0;
            for (const auto& [first, last] : linesOfStatements(name, text)) {
                ASSERT_TRUE(before < first && first <= last && last <= text.count(u'\n') + 1)
                    << qPrintable(text);
                before = last;
            }
        }
    }
}

TEST(SourceText, FindsALongestCommonSubsequence) {
    std::mt19937 random(2); // NOLINT(bugprone-random-generator-seed): repeatable
    const auto anyText = [&random] {
        QString text;
        for (auto length = random() % 12; length > 0; --length) {
            text += u"%1;\n"_s.arg(random() % 3);
        }
        return SourceText(u"a.c"_s, text);
    };
    for (int round = 0; round < 2000; ++round) {
        const SourceText own = anyText();
        const SourceText other = anyText();
        std::vector<int> longest(other.statements().size() + 1);
        for (const SourceText::Statement& one : own.statements()) {
            const std::vector<int> before = longest;
            for (std::size_t i = 1; i < longest.size(); ++i) {
                longest[i] = one.code == other.statements()[i - 1].code ? before[i - 1] + 1
                                                                        : std::max(before[i], longest[i - 1]);
            }
        }
        const auto pairs = equalStatements(own, other);
        int count = 0;
        for (std::size_t i = 0, next = 0; i < pairs.size(); ++i) {
            if (const auto partner = pairs[i]) {
                ASSERT_GE(*partner, std::exchange(next, *partner + 1));
                ASSERT_EQ(own.statements()[i].code, other.statements().at(*partner).code);
                ++count;
            }
        }
        ASSERT_EQ(count, longest.back());
    }
}

TEST(SourceVersions, TellsMovedEditedAndDeletedStatements) {
    SourceVersions versions = versionsOf(u"\n\na = 1; // new\ntotal = a - b;\nc();\n"_s,
                                         u"a=1;\nreset();\ntotal = a + b;\nc();\n"_s);
    const Statement moved = versions.at(parting::Run::Bad, "/new/a.c", 3);
    EXPECT_EQ(std::tuple(moved.state, moved.other().file, moved.other().first),
              std::tuple(Statement::State::Same, "/old/a.c", 1));
    const Statement edited = versions.at(parting::Run::Good, "/old/a.c", 3);
    EXPECT_EQ(std::tuple(edited.state, edited.other().first, edited.text.bad),
              std::tuple(Statement::State::Edited, 4, u"total = a - b;"_s));
    EXPECT_EQ(versions.at(parting::Run::Good, "/old/a.c", 2).state, Statement::State::Alone);
    EXPECT_EQ(versions.changes().size(), 2U);
}

TEST(SourceVersions, ClaimsNoChangeWithoutBothTexts) {
    SourceVersions versions = versionsOf(u"a = 1;\n"_s, std::nullopt);
    EXPECT_EQ(versions.at(parting::Run::Bad, "/new/a.c", 1).state, Statement::State::Unknown);
    EXPECT_TRUE(versions.correspond(seek::SourceFrame{"/new/a.c", 1}, seek::SourceFrame{"/old/a.c", 1}));
    EXPECT_TRUE(versions.changes().empty());
}

} // namespace
} // namespace stopline::parting
