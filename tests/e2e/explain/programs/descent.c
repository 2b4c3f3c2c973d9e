/* Steepest descent on a plate that is uniform apart from one spot. The ranks divide its rows. */
#include <math.h>
#include <mpi.h>
#include <stdio.h>

enum { ROWS = 24, COLUMNS = 40, STEPS = 6 };
typedef double Field[ROWS + 2][COLUMNS + 2];
static Field u, source, r, w;
static int rank, size, rows;

static void exchange(Field field) {
    const int up = rank > 0 ? rank - 1 : MPI_PROC_NULL;
    const int down = rank + 1 < size ? rank + 1 : MPI_PROC_NULL;
    MPI_Sendrecv(field[1], COLUMNS + 2, MPI_DOUBLE, up, 0, field[rows + 1], COLUMNS + 2, MPI_DOUBLE, down, 0,
                 MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    MPI_Sendrecv(field[rows], COLUMNS + 2, MPI_DOUBLE, down, 1, field[0], COLUMNS + 2, MPI_DOUBLE, up, 1,
                 MPI_COMM_WORLD, MPI_STATUS_IGNORE);
}

static double dot(Field a, Field b) {
    double sum = 0;
    for (int i = 1; i <= rows; i++) {
        for (int j = 1; j <= COLUMNS; j++) {
            sum += a[i][j] * b[i][j];
        }
    }
    if (size > 1) {
        MPI_Allreduce(MPI_IN_PLACE, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    }
    return sum;
}

static void step(int number) {
    if (number != 3) { /* FAULT */
        exchange(u);
    }
    for (int i = 1; i <= rows; i++) {
        for (int j = 1; j <= COLUMNS; j++) {
            r[i][j] = source[i][j] - 5 * u[i][j] + u[i - 1][j] + u[i + 1][j] + u[i][j - 1] + u[i][j + 1];
        }
    }
    exchange(r);
    for (int i = 1; i <= rows; i++) {
        for (int j = 1; j <= COLUMNS; j++) {
            w[i][j] = 5 * r[i][j] - r[i - 1][j] - r[i + 1][j] - r[i][j - 1] - r[i][j + 1];
        }
    }
    const double length = dot(r, r) / dot(r, w);
    for (int i = 1; i <= rows; i++) {
        for (int j = 1; j <= COLUMNS; j++) {
            u[i][j] += length * r[i][j];
        }
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    rows = ROWS / size;
    for (int i = 0; i <= rows + 1; i++) {
        for (int j = 0; j <= COLUMNS + 1; j++) {
            const double y = rank * rows + i - 10.3;
            const double x = j - 17.4;
            u[i][j] = 1;
            source[i][j] = 1 + exp(-(x * x + y * y) / 12);
        }
    }
    for (int number = 0; number < STEPS; number++) {
        step(number);
    }
    double heat = 0;
    for (int i = 1; i <= rows; i++) {
        for (int j = 1; j <= COLUMNS; j++) {
            heat += u[i][j];
        }
    }
    MPI_Allreduce(MPI_IN_PLACE, &heat, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    if (rank == 0) {
        printf("heat %.9f\n", heat);
    }
    MPI_Finalize();
    return 0;
}
