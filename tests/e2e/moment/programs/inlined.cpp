// A time loop into which hundreds of kernels are inlined.
#include <mpi.h>

#include <cstdio>
#include <utility>

static double cells[8];

template <int Number>
[[gnu::always_inline]] inline void relax(int count) {
    for (int i = 1; i < count; ++i) {
        const double gap = cells[i - 1] - cells[i];
        cells[i] += gap / (Number + 2);
    }
}

template <int... Numbers>
[[gnu::always_inline]] inline void relaxAll(int count, std::integer_sequence<int, Numbers...> /*numbers*/) {
    (relax<Numbers>(count), ...);
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int step = 1; step <= 4; ++step) {
        relaxAll(argc + 4, std::make_integer_sequence<int, 300>());
        cells[0] = 1.5 * step;
        MPI_Barrier(MPI_COMM_WORLD);
        std::printf("step %d\n", step);
        std::fflush(stdout);
    }
    MPI_Finalize();
}
