/* Twelve time steps around an inner solver. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
enum { ROWS = 8, COLUMNS = 16, STEPS = 12 };
#define AT(r, c) field[(r)*COLUMNS + (c)]
static int rank, size;

static void trade(double* field) {
    const int up = rank + 1 < size ? rank + 1 : MPI_PROC_NULL, down = rank ? rank - 1 : MPI_PROC_NULL;
    MPI_Sendrecv(&AT(ROWS, 0), COLUMNS, MPI_DOUBLE, up, 1, &AT(0, 0), COLUMNS, MPI_DOUBLE, down, 1,
                 MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    MPI_Sendrecv(&AT(1, 0), COLUMNS, MPI_DOUBLE, down, 2, &AT(ROWS + 1, 0), COLUMNS, MPI_DOUBLE, up, 2,
                 MPI_COMM_WORLD, MPI_STATUS_IGNORE);
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    double* field = calloc((ROWS + 2) * COLUMNS, sizeof *field);
    printf("rank %d starts\n", rank);
    fflush(stdout);
    for (int step = 1; step <= STEPS; step++) {
        double total = 0;
        double load = 1.0 * step;
        MPI_Bcast(&load, 1, MPI_DOUBLE, 0, MPI_COMM_WORLD);
        for (int sweep = 0; sweep < 70 - 3 * step; sweep++) {
            trade(field);
            total = 0;
            for (int r = 1; r <= ROWS; r++)
                for (int c = 1; c < COLUMNS - 1; c++)
                    total += AT(r, c) =
                        (load + AT(r - 1, c) + AT(r + 1, c) + AT(r, c - 1) + AT(r, c + 1)) / 4;
            MPI_Allreduce(MPI_IN_PLACE, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        }
        if (rank == 0) {
            for (int r = 1; r <= ROWS; r++)
                printf("step %d row %d: %g\n", step, r, AT(r, 4));
            if (step == 6)
                printf("a wide line %200g\n", total);
            fflush(stdout);
        }
    }
    free(field);
    MPI_Finalize();
}
