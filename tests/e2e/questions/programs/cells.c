/* cells STEPS CELLS [crash]: each step begins with work, so its start is no MPI call. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

double *u, *sparse[4];
int rank, tuned;

__attribute__((noipa)) static void rescue(void) {
    puts("rescued"); /* RESCUE */
}

__attribute__((noipa)) static int gauss(int n) {
    if (n == 0)
        return 0;
    int rest = gauss(n - 1); /* RECURSE */
    return rest + n;
}

__attribute__((noipa)) static double sift(int n, double limit) {
    double sum = 0; /* CLEAR */
    for (int i = 0; i < n; ++i) {
        if (i % 2 == 1 || u[i] > limit) /* SKIP */
            continue;
        sum += u[i]; /* ADD */
    }
    return sum; /* SIFTED */
}

__attribute__((noipa)) static void sweep(int step, int cells) {
#pragma omp parallel for schedule(static)
    for (int i = 0; i < cells; ++i) {
        u[i] = 1000 * step + i; /* STORE */
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    const int steps = atoi(argv[1]), cells = atoi(argv[2]);
    u = malloc(cells * sizeof *u); /* ALLOCATE */
    sparse[1] = &u[0];
    if (rank == 0)
        tuned = gauss(4); /* TUNE */
    double total = 0;
    for (int step = 1; step <= steps; ++step) {
        sweep(step, cells); /* SWEEP */
        double own = sift(12, 1000 * step + 8);
        MPI_Allreduce(&own, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); /* REDUCE */
        if (step > 1 && total < 0) /* GUARD */
            rescue();
        MPI_Barrier(MPI_COMM_WORLD);
    }
    if (argc > 3) {
        *sparse[0] = 1; /* CRASH */
        tuned = -1; /* AFTER */
    }
    printf("%g\n", total); /* END */
    MPI_Finalize();
    return 0;
}
