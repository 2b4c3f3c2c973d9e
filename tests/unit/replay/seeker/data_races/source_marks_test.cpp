#include "replay/seeker/questions/data_races/source_marks.h"

#include <gtest/gtest.h>

namespace stopline::races {
namespace {

using enum LineMark;

TEST(SourceMarks, CoverOnlyTheAtomicStatementsOfC) {
    const char* text = "#pragma omp atomic\n"
                       "n++;\n"
                       "m += atomic_mass(thread) + atomic_per_thread; // atomic_load\n"
                       "#pragma  omp  atomic capture\n"
                       "{ v = n;\n"
                       "  n++; }\n"
                       "m++;\n"
                       "v = __atomic_load_n(&n, 2);\n";
    EXPECT_EQ(markLines(text, source::Form::C), (std::map<int, LineMark>{{1, OpenMpUpdate},
                                                                         {2, OpenMpUpdate},
                                                                         {4, OpenMpAtomic},
                                                                         {5, OpenMpAtomic},
                                                                         {6, OpenMpAtomic},
                                                                         {8, Atomic}}));
}

TEST(SourceMarks, CoverOnlyTheAtomicStatementsOfFortran) {
    const char* text = "C$OMP ATOMIC READ\n"
                       "      V = N\n"
                       "C$OMP END ATOMIC\n"
                       "      M = 1\n";
    EXPECT_EQ(markLines(text, source::Form::FixedFortran),
              (std::map<int, LineMark>{{1, OpenMpAtomic}, {2, OpenMpAtomic}, {3, Directive}}));
}

} // namespace
} // namespace stopline::races
