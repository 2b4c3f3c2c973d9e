/* Three threads share six cells in each of two steps. */
#include <mpi.h>
#include <stdio.h>

static double cells[6];

static inline __attribute__((always_inline)) void mark(int number) {
    __asm__ volatile("nop" : : "r"(number) : "memory"); /* MARK */
}

int main(int argc, char** argv) {
    int provided;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    mark(0);
    for (int step = 1; step <= 2; ++step) {
#pragma omp parallel for num_threads(3) schedule(static)
        for (int i = 0; i < 6; ++i) {
            cells[i] += 10 * step + i;
            __asm__ volatile("" : : "r"(i) : "memory"); /* CELL */
            mark(10 * step + i);
        }
        MPI_Barrier(MPI_COMM_WORLD);
    }
    printf("%g\n", cells[5]);
    MPI_Finalize();
    return 0;
}
