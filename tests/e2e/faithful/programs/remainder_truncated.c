/* Ranks: 4
 * Bug: the last rank also has the remainder of the cells, but rank 0 expects equal shares.
 * A debugger should say: which receive was too short, 80 bytes of room against 104 sent, and the sender's
 * line. */
#include <mpi.h>
#include <stdio.h>

int main(int argc, char** argv) {
    int rank, size;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    double cells[43] = {0};
    int share = 43 / size, mine = share + (rank == size - 1 ? 43 % size : 0);
    if (rank != 0)
        MPI_Send(cells, mine, MPI_DOUBLE, 0, 3, MPI_COMM_WORLD);
    for (int from = 1; rank == 0 && from < size; from++)
        MPI_Recv(cells + from * share, share, MPI_DOUBLE, from, 3, MPI_COMM_WORLD,
                 MPI_STATUS_IGNORE); /* BUG */
    MPI_Finalize();
    return 0;
}
