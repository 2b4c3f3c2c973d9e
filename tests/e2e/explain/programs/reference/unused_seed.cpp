// A random seed is broadcast, and reaches the result only with an argument.
#include <cstdio>
#include <mpi.h>
#include <random>

// NOLINTNEXTLINE(bugprone-throwing-static-initialization, bugprone-random-generator-seed)
std::mt19937 engine; // only an option that is switched off draws from it

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    unsigned seed = std::random_device()();
    MPI_Bcast(&seed, 1, MPI_UNSIGNED, 0, MPI_COMM_WORLD);
    engine.seed(seed + rank);
    double mine = argc > 1 ? engine() : rank + 0.5, total;
    MPI_Allreduce(&mine, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    if (rank == 0)
        std::printf("total = %f\n", total);
    MPI_Finalize();
}
