// Rank 1 throws. A destructor on the way communicates, so the job hangs before the handler prints the
// message.
#include <cstdio>
#include <mpi.h>
#include <stdexcept>
struct Timer {
    ~Timer() { MPI_Barrier(MPI_COMM_WORLD); }
};
__attribute__((noinline)) static double viscosity(double t) {
    if (t <= 0)                                                     // A
        throw std::domain_error("the temperature is not positive"); // B
    return 1 / t;
}
static void simulate(int rank) {
    Timer timer;
    for (int step = 0; step < 10; step++) {
        double mine = viscosity(10 - 1.5 * rank * step), all;
        MPI_Allreduce(&mine, &all, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    }
}
int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    try {
        simulate(rank);
    } catch (std::exception& e) {
        fprintf(stderr, "%s\n", e.what());
        MPI_Abort(MPI_COMM_WORLD, 1);
    }
    MPI_Finalize();
}
