/* Usage: rod STEPS CELLS. Heat flows along a rod. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

struct Rod {
    int cells;
    double *now, *next;
};

static double sweep(struct Rod* rod, double rate) {
    const double* u = rod->now;
    double* v = rod->next;
    double change = 0;
    for (int i = 1; i <= rod->cells; i++) {
        v[i] = u[i] + rate * (u[i - 1] - 2 * u[i] + u[i + 1]); /* INNER */
        change += (v[i] - u[i]) * (v[i] - u[i]);
    }
    rod->next = rod->now;
    rod->now = v;
    return change;
}

static void exchange(struct Rod* rod, int rank, int size) {
    const int left = (rank + size - 1) % size, right = (rank + 1) % size;
    double* u = rod->now;
    MPI_Sendrecv(&u[1], 1, MPI_DOUBLE, left, 1, &u[rod->cells + 1], 1, MPI_DOUBLE, right, 1, MPI_COMM_WORLD,
                 MPI_STATUS_IGNORE);
    MPI_Sendrecv(&u[rod->cells], 1, MPI_DOUBLE, right, 2, &u[0], 1, MPI_DOUBLE, left, 2, MPI_COMM_WORLD,
                 MPI_STATUS_IGNORE);
}

int main(int argc, char** argv) {
    int rank, size;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    const int steps = atoi(argv[1]), cells = atoi(argv[2]);
    struct Rod rod = {cells, calloc((size_t)cells + 2, sizeof(double)), calloc((size_t)cells + 2, sizeof(double))};
    for (int i = 1; i <= cells; i++) {
        rod.now[i] = (i + rank) % 7;
    }
    double residual = 0;
    for (int step = 0; step < steps; step++) {
        exchange(&rod, rank, size);
        double change = sweep(&rod, 0.25); /* LOOP */
        change /= cells;
        residual = change;
        residual *= 0.5;
        MPI_Allreduce(MPI_IN_PLACE, &residual, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        if (rank == 0 && step % (steps / 5) == 0) {
            printf("step %d residual %g\n", step, residual);
        }
    }
    free(rod.now);
    free(rod.next);
    return MPI_Finalize();
}
