/* Ranks: 3
 * Bug: without an argument rank 0 returns from main, with no MPI_Finalize and no word to the others.
 * A debugger should say: rank 0 has left without MPI_Finalize; ranks 1 and 2 wait for a message from it. */
#include <mpi.h>
#include <stdio.h>

int main(int argc, char** argv) {
    int rank, size;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    int work = 7;
    if (rank == 0) {
        if (argc < 2)
            return 0; /* BUG */
        for (int to = 1; to < size; to++)
            MPI_Send(&work, 1, MPI_INT, to, 0, MPI_COMM_WORLD);
    } else {
        MPI_Recv(&work, 1, MPI_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    MPI_Finalize();
    return 0;
}
