#include "replay/debugger/session/language/language.h"
#include "replay/debugger/session/language/source_expressions.h"

#include <gtest/gtest.h>

#include <QFile>

#include <random>

namespace stopline::replay {
namespace {

using namespace Qt::StringLiterals;

struct Sample {
    const Language* language;
    QString effects;
    QString text;
};

std::vector<Sample> samples() {
    const std::map<QString, const Language*> languages{
        {u"c"_s, &cLanguage()}, {u"fortran"_s, &fortranLanguage()}, {u"python"_s, &pythonLanguage()}};
    QFile table(QStringLiteral(EXPRESSION_TABLE));
    EXPECT_TRUE(table.open(QIODevice::ReadOnly));
    std::vector<Sample> all;
    for (const QString& line : QString::fromUtf8(table.readAll()).split(u'\n', Qt::SkipEmptyParts).mid(1)) {
        const auto words = [&line](int from, int to) {
            return line.section(u' ', from, to, QString::SectionSkipEmpty);
        };
        all.push_back({languages.at(words(0, 0)), words(1, 1), words(2, -1)});
    }
    return all;
}

TEST(Language, FindsAssignmentsAndCalls) {
    ASSERT_GT(samples().size(), 70U);
    for (const auto& [language, effects, text] : samples()) {
        EXPECT_EQ(language->assigns(text), effects.contains(u"assigns")) << text.toStdString();
        EXPECT_EQ(language->calls(text), effects.contains(u"calls")) << text.toStdString();
    }
}

TEST(Language, KnowsAWholeAssignment) {
    const std::tuple<const Language&, QStringList, QStringList> rows[] = {
        {cLanguage(),
         {u"n = 0"_s, u"u[i++] += f(1, 2)"_s, u"n <<= 1"_s, u"a = b = c ? 1 : 2"_s, u"p->n++"_s, u"--*p"_s,
          u"c = ','"_s},
         {u"n == 0"_s, u"u[i++]"_s, u"(n = 3) > 2"_s, u"*p++"_s, u"++n + 1"_s, u"n = 1, m"_s,
          u"(double)n++"_s, u"c ? n = 1 : 2"_s, u"f(n = 1)"_s, u"n + m--"_s}},
        {fortranLanguage(),
         {u"n = 0"_s, u"c(i, 2)%mass = size(a, dim=1)"_s},
         {u"n /= 0"_s, u"n == 0"_s, u"size(a, dim=1)"_s, u"u(i = 2)"_s}},
        {pythonLanguage(),
         {u"n = 0"_s, u"u[i // 2] += f(axis=0)"_s, u"a, b = b, a"_s},
         {u"f(axis=0)"_s, u"(n := 1)"_s, u"n := 1"_s, u"n <= 1"_s}}};
    for (const auto& [language, whole, other] : rows) {
        for (const QString& text : whole + other) {
            EXPECT_EQ(language.isAssignment(text), whole.contains(text)) << text.toStdString();
        }
    }
}

TEST(Language, JudgesExpressionsWithoutAFrame) {
    EXPECT_FALSE(whyAssignsAt(u"a.c"_s, u"n /= 2"_s).isEmpty());
    EXPECT_TRUE(whyAssignsAt(u"a.f90"_s, u"n /= 2"_s).isEmpty());
    for (const QString& text : {u"n = 2"_s, u"(n = 2) > 1"_s, u"n++ > 1"_s, u"(n := 1)"_s}) {
        EXPECT_FALSE(whyAssignsAt({}, text).isEmpty()) << text.toStdString();
    }
    for (const QString& text : {u"n /= 2"_s, u"size(a, dim=1) > 2"_s, u"u.sum(axis=0) > 1"_s}) {
        EXPECT_TRUE(whyAssignsAt({}, text).isEmpty()) << text.toStdString();
    }
    EXPECT_FALSE(whyMessageAssignsAt(u"a.c"_s, u"n = {n}, then {n++}"_s).isEmpty());
    EXPECT_FALSE(whyMessageAssignsAt(u"a.py"_s, u"{(n := 1)}"_s).isEmpty());
    EXPECT_TRUE(whyMessageAssignsAt(u"a.py"_s, u"n = {n=} {n:=+5} {u[1:2]=:>9} {{n = 1}}"_s).isEmpty());
}

TEST(Language, HoverTakesThePathToAName) {
    // The pointer is on the character after the bar.
    const std::tuple<const Language&, const char*, const char*> rows[] = {
        {cLanguage(), "x = a[i].p->m|ass + 1;", "a[i].p->mass"},
        {cLanguage(), "ns::|limit", "ns::limit"},
        {cLanguage(), "i%|n", "n"},
        {cLanguage(), "next(i)%|n", "n"},
        {cLanguage(), "next().|mass", ""},
        {cLanguage(), "next()->|mass", ""},
        {cLanguage(), "a[i++].|mass", ""},
        {cLanguage(), "1|e5", ""},
        {cLanguage(), "a| + b", ""},
        {cLanguage(), "a|", ""},
        {fortranLanguage(), "c(i, 2)%|mass", "c(i, 2)%mass"},
        {fortranLanguage(), "if (a.and.|b)", "b"},
        {fortranLanguage(), "integer::|n", "n"},
        {fortranLanguage(), "c(i + 1)%|mass", "c(i + 1)%mass"},
        {fortranLanguage(), "c(f(i))%|mass", ""},
        {fortranLanguage(), "1.|d0", ""},
        {pythonLanguage(), "cells[i, -1].|mass", "cells[i, -1].mass"},
        {pythonLanguage(), "u[first::|step]", "step"},
        {pythonLanguage(), "len(u)%|n", "n"},
        {pythonLanguage(), "make().|mass", ""}};
    for (const auto& [language, marked, expected] : rows) {
        const QString line = QString::fromLatin1(marked);
        EXPECT_EQ(language.variableAt(QString(line).remove(u'|'), line.indexOf(u'|')).toStdString(), expected)
            << marked;
    }
}

TEST(Language, KnowsItsOperatorWords) {
    const std::tuple<const Language&, const char*, bool> rows[] = {
        {cLanguage(), "sizeof x", true},     {cLanguage(), "in x", false},
        {cLanguage(), "order", false},       {fortranLanguage(), ".EQ. 0", true},
        {fortranLanguage(), ".5", false},    {pythonLanguage(), "not done", true},
        {pythonLanguage(), "is None", true}, {pythonLanguage(), "index", false}};
    for (const auto& [language, text, expected] : rows) {
        EXPECT_EQ(language.startsWithOperatorWord(QString::fromLatin1(text)), expected) << text;
    }
}

TEST(Language, RandomTextHidesNoAssignmentAndInventsNone) {
    const std::vector<Sample> all = samples();
    const QString alphabet = u"=<>!+-/*%&()[].,:'\"\\ \n\0aé1"_s;
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): repeatable
    const auto below = [&random](qsizetype end) { return qsizetype(random() % std::size_t(end)); };
    for (int round = 0; round < 20000; ++round) {
        const Sample& sample = all[below(qsizetype(all.size()))];
        const Sample& other = all[below(qsizetype(all.size()))];
        const Language& language = *sample.language;
        if (other.language == &language) {
            // In Python, an assignment is a statement.
            const QString form = &language == &pythonLanguage() ? u"%1\n%2"_s : u"(%1) + (%2)"_s;
            const QString both = form.arg(sample.text, other.text);
            ASSERT_EQ(language.assigns(both), (sample.effects + other.effects).contains(u"assigns"))
                << both.toStdString();
        }
        QString text = sample.text;
        for (int edit = 0; edit <= round % 5; ++edit) {
            text.replace(below(text.size()), below(2), alphabet[below(alphabet.size())]);
        }
        SCOPED_TRACE(text.toStdString());
        ASSERT_TRUE(language.assigns(u"n = "_s + text));
        const QString literal = u'"' + QString(text).remove(u'"').remove(u'\\') + u'"';
        ASSERT_FALSE(language.assigns(literal) || language.calls(literal));
        const QString variable = language.variableAt(text, below(text.size() + 2) - 1);
        ASSERT_TRUE(text.contains(variable) && !language.assigns(variable) && !language.calls(variable));
    }
}

TEST(Language, DeepNestingHidesNoAssignment) {
    EXPECT_TRUE(cLanguage().assigns(u"a<"_s.repeated(20000) + u"b; n = 1"_s));
}

TEST(FrameId, HasTheLanguageOfItsFile) {
    using enum LanguageId;
    const std::tuple<const char*, bool, LanguageId> rows[] = {{"a.c", false, C},
                                                              {"a.cpp", false, C},
                                                              {"A.F90", false, Fortran},
                                                              {"a.for", false, Fortran},
                                                              {"a.h", false, Unknown},
                                                              {"a.inc", false, Unknown},
                                                              {"x.f/solver", false, Unknown},
                                                              {"", false, Unknown},
                                                              {"a.py", true, Python},
                                                              {"solver", true, Python},
                                                              {"cythonised.py", false, C}};
    for (const auto& [file, interpreted, expected] : rows) {
        mi::Frame frame;
        frame.file = QString::fromLatin1(file);
        frame.interpreted = interpreted;
        EXPECT_EQ(FrameId(frame).language, expected) << file;
    }
}

TEST(FrameId, KeepsItsReleasedNumber) {
    EXPECT_EQ(FrameId(2, LanguageId::Fortran).number(), 2);
    EXPECT_EQ(FrameId(2, LanguageId::Python).number(), 1'000'002);
    EXPECT_EQ(FrameId(-1, LanguageId::Python).number(), -1);
    EXPECT_EQ(FrameId::fromNumber(1'000'002).level, 2);
    EXPECT_TRUE(FrameId::fromNumber(1'000'000).interpreted());
    EXPECT_FALSE(FrameId::fromNumber(0) == FrameId(0, LanguageId::Python));
}

} // namespace
} // namespace stopline::replay
