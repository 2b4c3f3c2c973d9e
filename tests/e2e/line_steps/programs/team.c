/* Four threads run the same looping line. `zeros` is cleared by one repeated instruction. */
#include <mpi.h>
#include <omp.h>
#include <stdlib.h>

long sums[4];

static void work(long n) {
    long own = 0;
    char zeros[8000] = {0}; /* FIRST */
    for (long i = 0; i < n; i++) own += 1 + zeros[i % 8000];
    sums[omp_get_thread_num()] = own; /* LAST */
}

int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
#pragma omp parallel num_threads(4)
    work(atol(argv[1]));
    return MPI_Finalize();
}
