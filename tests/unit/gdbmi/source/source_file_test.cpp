#include "gdbmi/source/source_file.h"

#include <gtest/gtest.h>

namespace stopline::source {
namespace {

/// A line for each statement, after its line numbers.
std::string scanned(std::string_view name, std::string_view text) {
    std::ostringstream lines;
    const SourceFile file(text, formOf(name, text));
    for (const Statement& one : file.statementsByLine()) {
        lines << '\n' << one.firstLine() << '-' << one.lastLine() << ' ' << one.text();
    }
    return lines.str();
}

TEST(SourceFile, KeepsTheLiteralsOfC) {
    EXPECT_EQ(scanned("a.cpp", R"c(memset(name, ';', 1'000); // one \
comment
b = f("x;  \"//", /* c;
 */ R"x(")
)x");
for (i = 0;
     i < n; ++i)
    if (a) u[i] = c ? d :
        e;
    else
        v = 1
#ifdef A
          + 2
#endif
        ;
#define B(x) \
    x;
case 1:
    w = 3;)c"),
              R"c(
1-1 memset(name, ';', 1'000);
3-5 b = f("x;  \"//", R"x(") )x");
6-7 for (i = 0; i < n; ++i)
8-9 if (a) u[i] = c ? d : e;
10-10 else
11-15 v = 1 + 2 ;
16-17 #define B(x) x;
18-18 case 1:
19-19 w = 3;)c");
}

TEST(SourceFile, JoinsFreeForm) {
    const std::string_view text = R"(S = a + & ! it's a note
! more

    b; t = 'don''t ! &
  &stop'
!$omp parallel
call lo&
  &ng(1))";
    EXPECT_EQ(scanned("a.f90", text),
              "\n1-5 S = a + b; t = 'don''t ! stop'\n6-6 !$omp parallel\n7-8 call long(1)");
    EXPECT_EQ(scanned("a.F", text), scanned("a.f90", text));
}

TEST(SourceFile, JoinsFixedForm) {
    const std::string card = std::string("      n = 1").append(61, ' ') + "MAIN0010\n";
    EXPECT_EQ(scanned("a.ftn", "      s = a +\r\nC     it's s = 0\n     1  b *\n*\n     !  c -\n\t2 d\n   10 "
                               "t = 1\n     0u = 2\n" +
                                   card),
              "\n1-6 s = a + b * c - d\n7-7 10 t = 1\n8-8 u = 2\n9-9 n = 1");
}

TEST(SourceFile, HasAFormForPatternsAndOneForComparisons) {
    const SourceFile file("CALL  F('A b')", Form::FreeFortran);
    EXPECT_EQ(file.statements().at(0).code(), "call f(\"\")");
    EXPECT_EQ(file.statements().at(0).key(), "callf('A b')");
}

} // namespace
} // namespace stopline::source
