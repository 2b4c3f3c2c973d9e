// A result whose unit looks like that of a timing.
#include <mpi.h>
#include <stdio.h>
int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    double own = 1.25 + rank, sum;
    MPI_Allreduce(&own, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    double speed = sum * 0.5; /* FAULT */
    if (rank == 0)
        printf("mean speed = %.6f m/s\n", speed);
    return MPI_Finalize();
}
