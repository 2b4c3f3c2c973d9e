// Fails because a message arrives in a variable that is still in use.
#include <assert.h>
#include <mpi.h>
int count = 4;
int main(int argc, char **argv) {
    int rank, next = 9;
    MPI_Request request;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (rank == 0)
        MPI_Irecv(&count, 1, MPI_INT, 1, 0, MPI_COMM_WORLD, &request); /* the bug: count is still needed */
    else
        MPI_Send(&next, 1, MPI_INT, 0, 0, MPI_COMM_WORLD);
    MPI_Barrier(MPI_COMM_WORLD);
    int last = count - 1;
    assert(last < 4);
    if (rank == 0)
        MPI_Wait(&request, MPI_STATUS_IGNORE);
    MPI_Finalize();
}
