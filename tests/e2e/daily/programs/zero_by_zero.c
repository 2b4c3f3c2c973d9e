// Rank 0 prints a NaN.
#include <mpi.h>
#include <stdio.h>

int main(int argc, char** argv) {
    int rank = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    const double mass = (rank + 1) / 3.0;
    const double share = mass * rank / rank;
    printf("%g\n", share);
    return MPI_Finalize();
}
