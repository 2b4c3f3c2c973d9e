// Lines that loop as often as the argument says, and leave in different ways.
#include <cstdlib>
#include <mpi.h>
#include <stdexcept>

volatile long total;

[[gnu::noinline]] void add(long value, long limit) {
    if (value == limit) {
        throw std::out_of_range("limit");
    }
    total = total + value;
}

// clang-format off
[[gnu::noinline]] void repeat(long n) {
    for (long i = 0; i < n; i++) { total = total + 1; } // FIRST
    total = 1;
    for (long i = 0; i < n; i++) { add(i, -1); } // CALLS
    total = 2;
    try {
        for (long i = 0; i < n; i++) { add(i, n - 1); }
        total = 3;
    } catch (const std::out_of_range&) {
        total = 4; // CAUGHT
    }
    for (long i = 0;; i++) { if (total = i; i == n) { return; } }
}
// clang-format on

int main(int argc, char** argv) { // NOLINT(bugprone-exception-escape)
    MPI_Init(&argc, &argv);
    repeat(std::strtol(argv[1], nullptr, 10));
    total = 5; // LAST
    return MPI_Finalize();
}
