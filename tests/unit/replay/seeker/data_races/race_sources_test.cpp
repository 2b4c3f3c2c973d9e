#include "replay/seeker/questions/data_races/race_sources.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::races {

namespace {

constexpr std::string_view kRegion = R"(!$omp parallel do
do i = 1, n
  amp = 0.01
  x = (i - 0.5) * dx
  if (x <= 1) then
    W = amp
  else
    W = 0
  end if
  tend(i, k) = tend(i, k) + w
  if (x == 2) tend(i, 1) = 0
  last = x
end do
!$omp parallel do
  y = last
)";

TEST(RaceSources, findsTheAssignedElement) {
    const source::SourceFile fortran(kRegion, source::Form::FreeFortran);
    EXPECT_EQ(assignedElement(fortran, 10), "tend(i, k)");
    for (const int line : {2, 3, 11, 99}) {
        EXPECT_EQ(assignedElement(fortran, line), "") << line;
    }
    const source::SourceFile c("p->a[i][j] +=\n 1;\na[i] = b[i] = 0;\n", source::Form::C);
    EXPECT_EQ(assignedElement(c, 2), "p->a[i][j]");
    EXPECT_EQ(assignedElement(c, 3), "");
}

TEST(RaceSources, followsScalars) {
    const source::SourceFile file(kRegion, source::Form::FreeFortran);
    const auto useOf = [&file](const char* name) {
        const ScalarUse use = useOfScalar(file, name, 1, 99).value_or(ScalarUse());
        return std::tuple(use.assignment, use.read, use.varies);
    };
    EXPECT_EQ(useOf("amp"), std::tuple(3, 6, false));
    EXPECT_EQ(useOf("x"), std::tuple(4, 5, true));
    EXPECT_EQ(useOf("w"), std::tuple(6, 10, true));
    EXPECT_EQ(useOf("last"), std::tuple(12, 0, true));
    EXPECT_EQ(useOf("i"), std::tuple(0, 0, false));
}

TEST(RaceSources, takesDamagedText) {
    for (unsigned seed = 0; seed < 300; ++seed) {
        std::mt19937 random(seed);
        std::string text(kRegion);
        for (int i = 0; i < 20; ++i) {
            std::swap(text[random() % text.size()], text[random() % text.size()]);
        }
        const source::SourceFile file(text, source::Form(seed % 3));
        EXPECT_LT(assignedElement(file, int(seed % 16)).size(), text.size());
        EXPECT_LE(useOfScalar(file, "x", 1, 9).value_or(ScalarUse()).read, 9);
    }
}

} // namespace

} // namespace stopline::races
