/* Rank 0 deals out a table. Then 30 time steps run in blocks of 10, with a sum after each block. */
#include <mpi.h>
#include <stdlib.h>

static void advance(int* cells, int steps) {
    for (int i = 0; i < steps; i++) {
        MPI_Bcast(cells, 1, MPI_INT, 0, MPI_COMM_WORLD);
        cells[0]++;
    }
}

int main(int argc, char** argv) {
    const int interval = 10;
    int rank = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    int* table = calloc(21 + rank, sizeof *table);
    for (int row = 0; row < 21; row++) {
        if (rank == 0) {
            MPI_Send(&row, 1, MPI_INT, 1, 0, MPI_COMM_WORLD);
        } else {
            MPI_Recv(&table[row], 1, MPI_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        }
    }
    for (int step = 0; step < 30; step += interval) {
        advance(table, interval);
        MPI_Allreduce(MPI_IN_PLACE, &table[1], 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    }
    free(table);
    MPI_Finalize();
}
