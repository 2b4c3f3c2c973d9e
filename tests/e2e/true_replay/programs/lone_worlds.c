/* Under its own launcher, a faulty MPICH starts each process as a world of one rank. This imitates that. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

int main(int argc, char** argv) {
    int rank, size;
    unsetenv("PMI_FD");
    unsetenv("PMI_PORT");
    unsetenv("PMI_RANK");
    unsetenv("PMI_SIZE");
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    printf("%d of %d\n", rank, size);
    MPI_Barrier(MPI_COMM_WORLD);
    return MPI_Finalize();
}
