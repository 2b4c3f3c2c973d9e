/* Tasks write to the lowest words of a frame while its thread enters a barrier. */
#include <mpi.h>
#include <stdio.h>

enum { CELLS = 8 };

static int lost_cells(long first) {
    long table[CELLS] = {0};
#pragma omp single copyprivate(table)
    for (int i = 0; i < CELLS; ++i) {
#pragma omp task shared(table)
        {
            for (volatile int delay = (first * 37 + i * 101) % 300; delay > 0; --delay) {
            }
            table[i] = first + i;
        }
    }
    int lost = 0;
    for (int i = 0; i < CELLS; ++i) {
        lost += table[i] != first + i;
    }
    return lost;
}

int main(int argc, char** argv) {
    int level, lost = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    const double end = MPI_Wtime() + 2;
    for (long round = 1; MPI_Wtime() < end; ++round) {
#pragma omp parallel num_threads(2)
        __atomic_fetch_add(&lost, lost_cells(round), __ATOMIC_RELAXED);
    }
    printf("cells: %d lost\n", lost);
    return MPI_Finalize();
}
