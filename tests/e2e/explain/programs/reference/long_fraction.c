/* Rank 1 makes a chain of divisions, which takes over ten seconds on current processors. */
#include <mpi.h>
#include <stdio.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    int rank = 0;
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Barrier(MPI_COMM_WORLD);
    double x = 1;
    for (long i = 0; i < rank * 3000000000; ++i) {
        x = 1 + 1 / x;
    }
    printf("ratio %f\n", x);
    MPI_Finalize();
    return 0;
}
