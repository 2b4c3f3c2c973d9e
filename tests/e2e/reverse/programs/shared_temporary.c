/* On 2 ranks. `sum` should be private, so the threads spoil each other's rows. Each row should be 200000. */
#include <mpi.h>

#define ROWS 100

static double rows[ROWS], all[2 * ROWS];

int main(int argc, char** argv) {
    int level = 0;
    int bad = 0;
    double sum = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
#pragma omp parallel for num_threads(2)
    for (int i = 0; i < ROWS; i++) {
        sum = 0;
        for (int j = 0; j < 200000; j++) {
            sum += 1;
        }
        rows[i] = sum; /* STORE */
    }
    MPI_Gather(rows, ROWS, MPI_DOUBLE, all, ROWS, MPI_DOUBLE, 0, MPI_COMM_WORLD);
    for (int i = ROWS; i < 2 * ROWS; i++) {
        bad = all[i] != 200000 || bad == 0 ? i : bad;
    }
    return MPI_Finalize() + (bad == 0); /* LAST */
}
