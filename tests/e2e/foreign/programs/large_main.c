/* The tests pad this program and its library to the size at which their indexes are cached. */
#include <mpi.h>
#include <stdio.h>

int triple(int value);

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Barrier(MPI_COMM_WORLD);
    printf("result: %d\n", triple(rank + 1));
    return MPI_Finalize();
}
