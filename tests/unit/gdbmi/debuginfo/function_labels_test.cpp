#include "gdbmi/debuginfo/function_labels.h"

#include <gtest/gtest.h>

namespace stopline::debuginfo {
namespace {

TEST(FunctionLabel, NamesARegionOfFortranAfterItsProcedure) {
    EXPECT_EQ(functionLabel("grid::sweep::__grid_MOD_sweep._omp_fn.0"), "grid::sweep [OpenMP]");
    EXPECT_EQ(functionLabel("__grid_MOD_sweep._omp_fn.1"), "grid::sweep [OpenMP]");
    EXPECT_EQ(functionLabel("heat::MAIN__._omp_fn.0::MAIN__._omp_fn.1"), "heat [OpenMP]");
    EXPECT_EQ(functionLabel("sweep::sweep_._omp_fn.0"), "sweep [OpenMP]");
    EXPECT_EQ(functionLabel("heat::inner::inner.0._omp_fn.0"), "heat::inner [OpenMP]");
}

TEST(FunctionLabel, DropsLongLists) {
    const std::string list = "std::vector<double, std::allocator<double> >, void (*)(int)";
    EXPECT_EQ(functionLabel("(anonymous namespace)::Grid<" + list + ">::sweep<3>"),
              "(anonymous namespace)::Grid<...>::sweep<3>");
    EXPECT_EQ(functionLabel("Grid<" + list + ">::operator<< <" + list + ">"), "Grid<...>::operator<< <...>");
    EXPECT_EQ(functionLabel("solve(" + list + ")::{lambda(int)#1}::operator()"),
              "solve(...)::{lambda(int)#1}::operator()");
}

TEST(FunctionLabel, LeavesOtherNames) {
    for (const char* name : {"", "main._omp_fn.0", "Grid::Grid._omp_fn.0",
                             "Grid<std::complex<double>, 3>::at", "<signal handler called>"}) {
        EXPECT_EQ(functionLabel(name), name);
    }
}

} // namespace
} // namespace stopline::debuginfo
