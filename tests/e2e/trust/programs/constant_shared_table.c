// A large shared window that never changes.
#include <mpi.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
int main(int argc, char **argv) {
    int rank, unit, sum, *table;
    MPI_Aint bytes;
    MPI_Win win;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Win_allocate_shared(rank ? 0 : 100 << 20, 4, MPI_INFO_NULL, MPI_COMM_WORLD, &table, &win);
    MPI_Win_shared_query(win, 0, &bytes, &unit, &table);
    if (rank == 0) memset(table, 1, bytes);
    MPI_Win_fence(0, win);
    for (int step = 0; step < 200; step++)
        MPI_Allreduce(&table[step], &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    printf("%.2f s of processor time\n", clock() / 1e6);
    MPI_Finalize();
}
