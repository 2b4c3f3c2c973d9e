/* Each step passes a number around a ring, and adds it up. So every value follows from the rank and the step.
   The arguments are the number of steps, and the step in which rank 1 aborts. */
#include <mpi.h>
#include <stdlib.h>
#include <unistd.h>

enum { CELLS = 64 };
long step, mine, got, sum, early, cells[CELLS];

int main(int argc, char** argv) {
    int rank, size, level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    const long steps = atol(argv[1]), failing = argc > 2 ? atol(argv[2]) : -1;
    const int right = (rank + 1) % size, left = (rank + size - 1) % size;
    for (step = 0; step < steps; step++) {
        mine = 1000 * (rank + 1) + step; /* MINE */
        if (step == 7) {
            early = 3 * mine; /* EARLY */
        }
#pragma omp parallel for schedule(dynamic, 4)
        for (int i = 0; i < CELLS; i++) {
            cells[i] += i;
        }
        MPI_Sendrecv(&mine, 1, MPI_LONG, right, 0, &got, 1, MPI_LONG, left, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        sum += got; /* SUM */
        if (rank == 1 && step == failing) {
            abort(); /* ABORT */
        }
        usleep(10000);
    }
    for (long record = 0; getenv("LEDGER_OUTPUT") != NULL && record < 40; record++) {
        MPI_Barrier(MPI_COMM_WORLD);
        usleep(10000);
    }
    return MPI_Finalize();
}
