#include "gdbmi/debuginfo/fortran_source.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace stopline::debuginfo {
namespace {

constexpr std::string_view kFreeForm = R"(subroutine step
  interface
    subroutine other
    end subroutine
  end interface
  ! call MPI_Wait(r, s, e)
  if (x) CALL mpi_wait(r(f(1, 2)), &  ! , ,
     ! between
     & s, e)
  call MPI_Waitall(n, r, s, e); print *, "call mpi_wait(", '!'
  call MPI_Finalize
  call MPI_Wait(r, s &
#ifdef X
    , e &
#endif
  )
end subroutine
subroutine next
  call MPI_Wait(r, s, e)
)";

TEST(FortranSource, FindsTheCallsOfOneProcedure) {
    const FortranSource source(kFreeForm, false);
    EXPECT_EQ(source.callsFrom(1, "mpi_wait"), (std::vector{7, 12}));
    EXPECT_TRUE(source.mentions(9, "mpi_wait"));
    EXPECT_FALSE(source.mentions(6, "mpi_wait"));
}

TEST(FortranSource, CountsArguments) {
    const FortranSource source(kFreeForm, false);
    EXPECT_EQ(source.argumentCount(9, "mpi_wait"), 3);
    EXPECT_EQ(source.argumentCount(10, "mpi_waitall"), 4);
    EXPECT_EQ(source.argumentCount(11, "mpi_finalize"), 0);
    EXPECT_EQ(source.argumentCount(12, "mpi_wait"), std::nullopt);
    const FortranSource fixed("c     call mpi_wait(a)\n      CALL MPI_WAIT(R,\r\n*\n     >  S,\n\t1 E)\n",
                              true);
    EXPECT_EQ(fixed.argumentCount(2, "mpi_wait"), 3);
    EXPECT_EQ(fixed.argumentCount(1, "mpi_wait"), std::nullopt);
}

constexpr std::string_view kLoops = R"(subroutine loops
  outer: do j = 1, m
    do 10, i1 = 1, n
      a(k) = 0
      s = s + x(i1)
      if (x(j) >= 0) t = &
          x(j)
      whole = whole * i1
      a(:, j) = 0
      r(j) = sum(x)
      r(j) = checksum(2)
      if (x(j) == 0) call f(j, k=1)
      p => x(j)
      whole = x(i10)
10  continue
  end do outer
end subroutine
subroutine other
  whole = x(j)
)";

TEST(FortranSource, TellsScalarAssignments) {
    const FortranSource source(kLoops, false);
    std::vector<int> lines;
    for (int line = 0; line < 22; ++line) {
        if (source.isScalarAssignment(line)) {
            lines.push_back(line);
        }
    }
    EXPECT_EQ(lines, (std::vector{4, 5, 6, 7, 11}));
}

TEST(FortranSource, MutatedLoopsHaveNoAssignmentWithoutASign) {
    constexpr std::string_view kLetters = "&!()\n=,:do1\xff";
    std::mt19937 random(2); // NOLINT(bugprone-random-generator-seed)
    for (int round = 0; round < 3000; ++round) {
        std::string text(kLoops);
        for (int i = 0; i < 12; ++i) {
            text[random() % text.size()] = kLetters[random() % kLetters.size()];
        }
        const FortranSource source(text, false);
        for (int line = 1; line < 35; ++line) {
            ASSERT_TRUE(!source.isScalarAssignment(line) || source.mentions(line, "=")) << text;
        }
    }
}

TEST(FortranSource, MutatedTextGivesLinesOfThatText) {
    constexpr std::string_view kLetters = "&!\"'()\n\t #,;c1\xff";
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed)
    for (int round = 0; round < 3000; ++round) {
        std::string text(kFreeForm.substr(0, 1 + random() % kFreeForm.size()));
        for (int i = 0; i < 6; ++i) {
            text[random() % text.size()] = kLetters[random() % kLetters.size()];
        }
        const FortranSource source(text, round % 2 == 0);
        for (const int line : source.callsFrom(1, "mpi_wait")) {
            ASSERT_LE(line, 1 + std::ranges::count(text, '\n')) << text;
            ASSERT_TRUE(source.mentions(line, "mpi_wait")) << text;
            ASSERT_GE(source.argumentCount(line, "mpi_wait").value_or(0), 0) << text;
        }
    }
}

} // namespace
} // namespace stopline::debuginfo
