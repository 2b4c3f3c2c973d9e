/* Usage: workers [abort|crash]. With a static schedule, the second thread has the cells 4 to 7. */
#include <mpi.h>
#include <stdlib.h>
#include <string.h>

double cells[8], *weights;
volatile int step, *nowhere;

/* Gives the other thread time to take iterations of a dynamic schedule. */
static void work(void) {
    for (volatile int n = 0; n < 200000; n++) {
    }
}

int main(int argc, char** argv) {
    int provided = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    weights = calloc(8, sizeof *weights);
    for (step = 0; step < 5; step++) {
        MPI_Barrier(MPI_COMM_WORLD);
        weights[7] = 100 * step; /* WEIGHT */
#pragma omp parallel for num_threads(2) schedule(runtime)
        for (int i = 0; i < 8; i++) {
            work();                    /* WORK */
            cells[i] = weights[i] + i; /* CELL */
        }
    }
    MPI_Barrier(MPI_COMM_WORLD);
    if (argc > 1) {
        cells[7] = -1; /* BAD */
    }
#pragma omp parallel for num_threads(2)
    for (int i = 0; i < 8; i++) {
        if (cells[i] < 0 && strcmp(argv[1], "abort") == 0) { /* CHECK */
            MPI_Abort(MPI_COMM_WORLD, 1);                    /* ABORT */
        } else if (cells[i] < 0) {
            *nowhere = i; /* CRASH */
        }
    }
    return MPI_Finalize(); /* LAST */
}
