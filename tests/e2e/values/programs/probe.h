// The frame of the programs whose elements the test asks for. The element (i, j) of each matrix holds
// value(i, j) in the last pass. A program also prints the asked elements, which gives the test its truth.
#pragma once

#include <mpi.h>

#include <cstdio>

// The compiler keeps the objects in memory and the calls in their order, as a larger program would.
#define KEEP(object) asm volatile("" : : "r"(&(object)) : "memory")
#define TELL(expression) std::printf("%d %s = %.17g\n", rank, #expression, double(expression))

constexpr int kRows = 3;
constexpr int kColumns = 4;
constexpr int kPasses = 2;
inline int rank = 0;
inline int pass = 0;

inline double value(int i, int j) {
    return 1000.0 * pass + 100.0 * rank + 10.0 * i + j + 0.5;
}

/// Calls `look` in each pass, after `fill` has been called for each element.
template <typename Fill, typename Look>
void run(const Fill& fill, const Look& look) {
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (pass = 0; pass < kPasses; ++pass) {
        for (int i = 0; i < kRows; ++i) {
            for (int j = 0; j < kColumns; ++j) {
                fill(i, j, value(i, j));
            }
        }
        look();
        MPI_Barrier(MPI_COMM_WORLD);
    }
}
