/* Usage: exceptions lines|worker|cleared, on 2 ranks. Makes NaNs and infinities in several ways. */
#include <fenv.h>
#include <math.h>
#include <mpi.h>
#include <string.h>

#define APART __attribute__((noipa))
#define CELLS 2000

double widths[CELLS], limits[CELLS], result, huge = 1e200, negative = -2;
float cells[8] = {1, 2, 3, 4, 5, 6, 0, 8};

/* All widths are 0, so this raises an exception in each iteration. */
APART static void harmless(void) {
    for (int i = 0; i < CELLS; i++) {
        limits[i] = widths[i] / widths[CELLS - 1 - i]; /* HARMLESS */
    }
}

APART static void logarithm(void) {
    result = log(negative); /* LOGARITHM */
}

APART static void overflow(void) {
    result = huge * huge; /* OVERFLOW */
}

APART static void worker(void) {
#pragma omp parallel for num_threads(2)
    for (int i = 0; i < 8; i++) {
        cells[i] = 3 / cells[i]; /* WORKER */
    }
}

int main(int argc, char** argv) {
    int rank = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    const int lines = strcmp(argv[1], "lines") == 0;
    for (int step = 0; step < 40; step++) {
        if (lines && rank == 1 && step >= 5) {
            harmless();
        }
        if (lines && rank == 1 && step == 30) {
            logarithm();
        }
        if (lines && rank == 0 && step == 20) {
            overflow();
        }
        if (strcmp(argv[1], "worker") == 0 && rank == 1 && step == 10) {
            worker();
        }
        if (strcmp(argv[1], "cleared") == 0 && rank == 1 && step == 10) {
            overflow();
            feclearexcept(FE_ALL_EXCEPT);
        }
        MPI_Barrier(MPI_COMM_WORLD);
    }
    return MPI_Finalize(); /* LAST */
}
