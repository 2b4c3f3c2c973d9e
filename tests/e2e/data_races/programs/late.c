/* It races in its last step, long after its threads have started, and then aborts. */
#include <mpi.h>
#include <stdlib.h>
#include <unistd.h>

enum { STEPS = 100 };
int cells[3];

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    for (int step = 1; step <= STEPS; step++) {
#pragma omp parallel for num_threads(2)
        for (int i = 0; i < 2; i++)
            cells[i] = cells[i + step / STEPS] + 1; /* shift */
        usleep(10000);
        MPI_Barrier(MPI_COMM_WORLD);
    }
    abort();
}
