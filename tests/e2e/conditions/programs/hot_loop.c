/* hot_loop [CELLS [STEPS]]: sweeps over a million cells. One cell of the last rank goes negative in step 12.
 */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

int main(int argc, char** argv) {
    int rank, size, n = argc > 1 ? atoi(argv[1]) : 1000000, steps = argc > 2 ? atoi(argv[2]) : 20;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    double *u = malloc(n * sizeof *u), *v = malloc(n * sizeof *v), total = 0;
    for (int i = 0; i < n; i++) {
        u[i] = v[i] = 1;
    }
    for (int step = 0; step < steps; step++) {
        if (rank == size - 1 && step == 12 && n > 765432) {
            u[765432] = -9;
        }
        double sum = 0;
        for (int i = 1; i < n - 1; i++) {
            v[i] = 0.9 * u[i] + 0.05 * (u[i - 1] + u[i + 1]); /* NOLINT(clang-analyzer-core.UndefinedBinaryOperatorResult) */ /* UPDATE */
            sum += v[i];                                      /* HOT */
        }
        MPI_Allreduce(&sum, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        double* swap = u;
        u = v;
        v = swap;
    }
    printf("total %.3f\n", total); /* NOLINT(clang-analyzer-unix.Malloc) */ /* END */
    MPI_Finalize();
}
