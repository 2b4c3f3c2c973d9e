/* Usage: shared_table [POLLS [bare]]. Rank 0 fills a table in a shared window. The others read it once too early and
 * once after a barrier. Then ranks 0 and 1 pass a counter back and forth by polling. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int main(int argc, char** argv) {
    int rank, unit;
    volatile double* table;
    double total;
    MPI_Aint bytes;
    MPI_Win window;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Win_allocate_shared(rank == 0 ? 800 : 0, sizeof(double), MPI_INFO_NULL, MPI_COMM_WORLD, &table, &window);
    MPI_Win_shared_query(window, 0, &bytes, &unit, &table);
    double early = table[99]; /* EARLY */
    MPI_Reduce(&early, &total, 1, MPI_DOUBLE, MPI_SUM, 0, MPI_COMM_WORLD);
    for (int i = 0; rank == 0 && i < 100; i++) {
        table[i] = i; /* FILL */
    }
    MPI_Barrier(MPI_COMM_WORLD);
    double late = table[99];
    MPI_Win_lock_all(0, window); /* LATE */
    for (int turn = rank; argc > 1 && rank < 2 && turn < atoi(argv[1]); turn += 2) {
        do {
            if (argc < 3) {
                MPI_Win_sync(window);
            }
            usleep(200); /* so the write nearly always lands outside the call */
        } while (table[0] != turn);
        MPI_Win_sync(window);
        table[0] = turn + 1;
    }
    MPI_Win_unlock_all(window);
    MPI_Barrier(MPI_COMM_WORLD); /* with MPICH, unlocking needs the other rank, which must not stop before */
    printf("rank %d read %g and %g\n", rank, early, late); /* PRINT */
    MPI_Win_free(&window);
    return MPI_Finalize();
}
