/* A plug-in whose own functions are named as MPI's are in Fortran. R's Rmpi has dozens of those. */
#include <mpi.h>
#include <stdio.h>

double mpi_allreduce(double value) {
    MPI_Allreduce(MPI_IN_PLACE, &value, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); /* REDUCE */
    return value;
}

int mpi_barrier_(void) {
    return 3;
}

int MPI_WAIT(void) {
    return 4;
}

void work(void) {
    MPI_Init(NULL, NULL);
    printf("result: own %g %d %d\n", mpi_allreduce(1), mpi_barrier_(), MPI_WAIT());
    MPI_Finalize();
}
