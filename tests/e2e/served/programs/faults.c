/* Rank 0 sends a wrong slot to rank 1. The argument chooses the effect: hang, crash, or else a wrong sum. */
#include <mpi.h>
#include <stdio.h>
#include <string.h>

static double grid[4][5];
static short counts[3] = {-1, 2, 3};

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const char* effect = argc > 1 ? argv[1] : "";
    int rank = 0, sum = 0;
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int i = 0; i < 20; i++) {
        grid[i / 5][i % 5] = 100 * rank + i;
    }
    printf("greetings from rank %d\n", rank);
    for (int step = 0; step < 3; step++) {
        int slot = 1 - step * step; /* FAULT */
        if (rank == 0) {
            MPI_Send(&slot, 1, MPI_INT, 1, 0, MPI_COMM_WORLD);
        } else {
            MPI_Recv(&slot, 1, MPI_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
            if (slot < 0 && strcmp(effect, "hang") == 0) {
                MPI_Recv(&sum, 1, MPI_INT, 0, 1, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* HANG */
            }
            if (slot < 0 && strcmp(effect, "crash") == 0) {
                sum = counts[slot * 100000000L]; /* CRASH */
            }
            sum += slot; /* ADD */
        }
    }
    MPI_Barrier(MPI_COMM_WORLD); /* END */
    if (rank == 1) {
        printf("sum = %d\n", sum); /* PRINT */
    }
    MPI_Finalize();
    return 0;
}
