// Rank 1 overwrites a cell of a shared window before rank 0 has read it.
#include <mpi.h>
#include <stdio.h>
#include <unistd.h>
int main(int argc, char **argv) {
    int rank, unit, *cell;
    MPI_Aint bytes;
    MPI_Win win;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Win_allocate_shared(rank ? 0 : 64, 4, MPI_INFO_NULL, MPI_COMM_WORLD, &cell, &win);
    MPI_Win_shared_query(win, 0, &bytes, &unit, &cell);
    if (rank == 0) *cell = 7;
    MPI_Barrier(MPI_COMM_WORLD);
    usleep(rank ? 100000 : 400000);
    if (rank == 1) *cell = 99; /* the program's bug: rank 0 has not read it yet */
    int used = *cell;
    MPI_Barrier(MPI_COMM_WORLD);
    if (rank == 0) printf("used = %d\n", used);
    MPI_Win_free(&win);
    MPI_Finalize();
}
