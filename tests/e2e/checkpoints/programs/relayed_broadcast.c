/* On three ranks, a chain passes the first broadcast from rank 2 through rank 0 to rank 1. */
#include <mpi.h>

int main(int argc, char** argv) {
    int value = 0;
    MPI_Init(&argc, &argv);
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Bcast(&value, 1, MPI_INT, 2, MPI_COMM_WORLD);
    MPI_Bcast(&value, 1, MPI_INT, 0, MPI_COMM_WORLD); /* SECOND */
    return MPI_Finalize();
}
