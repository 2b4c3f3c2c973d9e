/* The root prints the sum of its workers' clocks, and contributes a zero to it. */
#include <mpi.h>
#include <stdio.h>
#include <time.h>

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    double own[2] = {rank * (now.tv_sec % 1000 + 1e-9 * now.tv_nsec), rank * 1.25}, sum[2];
    if (rank == 1) {
        MPI_Allreduce(own, sum, 2, MPI_DOUBLE, MPI_SUM, MPI_COMM_SELF);
    }
    MPI_Reduce(own, sum, 2, MPI_DOUBLE, MPI_SUM, 0, MPI_COMM_WORLD);
    if (rank == 0) {
        printf("workers: %.6f sec, simulated: %.2f sec\n", sum[0], sum[1]);
    }
    return MPI_Finalize();
}
