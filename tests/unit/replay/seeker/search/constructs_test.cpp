#include "replay/seeker/mechanisms/expression/constructs.h"

#include <gtest/gtest.h>

namespace stopline::expression {
namespace {

/// For each construct: its lines, the line's branch and its counters.
std::string nestingOf(const char* text, source::Form form, int line) {
    const source::SourceFile file(text, form);
    std::string all;
    for (const Construct& one : constructsAround(file.statements(), line)) {
        all += std::to_string(one.firstLine) + '-' + std::to_string(one.lastLine) + '/' +
               std::to_string(one.branchOf(line));
        for (const std::string& name : one.counters) {
            all += name;
        }
        all += ' ';
    }
    return all;
}

TEST(Constructs, NestInCWithAndWithoutBraces) {
    const char* text = "for (int i = 0, n = 9; i < n; ++i, p += 2)\n"
                       "  if (a) {\n"
                       "    x = 1;\n"
                       "  } else if (b)\n"
                       "    x = 2;\n"
                       "  else\n"
                       "    x = 3;\n"
                       "x = 4;\n";
    EXPECT_EQ(nestingOf(text, source::Form::C, 3), "2-7/0 1-7/0ip ");
    EXPECT_EQ(nestingOf(text, source::Form::C, 7), "4-7/1 2-7/1 1-7/0ip ");
    EXPECT_EQ(nestingOf(text, source::Form::C, 8), "");
}

TEST(Constructs, EndInFortranAtWordsAndLabels) {
    const char* text = "outer: DO K = 1, 3\n"
                       "  do 10 j = 1, 3\n"
                       "  do 10 i = 1, 3\n"
                       "10 if (i == j) x = 1\n"
                       "  where (wet == 1)\n"
                       "  elsewhere\n"
                       "    y = 2\n"
                       "  end where\n"
                       "enddo outer\n"
                       "x = 3\n";
    EXPECT_EQ(nestingOf(text, source::Form::FreeFortran, 4), "4-4/0 3-4/0i 2-4/0j 1-9/0k ");
    EXPECT_EQ(nestingOf(text, source::Form::FreeFortran, 7), "5-8/1 1-9/0k ");
    EXPECT_EQ(nestingOf(text, source::Form::FreeFortran, 10), "");
}

} // namespace
} // namespace stopline::expression
