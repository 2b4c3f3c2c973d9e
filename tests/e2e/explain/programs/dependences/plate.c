/* Heat in a plate whose rows are divided among the ranks. The tests plant faults in it. */
#include <math.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

typedef double real;
enum { ROWS = 24, COLUMNS = 39, STEPS = 4 };
static const double kScale = 1;
static int rank, ranks, rows;

static void exchange(real (*u)[COLUMNS]) {
    const int up = rank > 0 ? rank - 1 : MPI_PROC_NULL;
    const int down = rank < ranks - 1 ? rank + 1 : MPI_PROC_NULL;
    const MPI_Datatype type = sizeof(real) == sizeof(float) ? MPI_FLOAT : MPI_DOUBLE;
    MPI_Sendrecv(u[1], COLUMNS, type, up, 0, u[rows + 1], COLUMNS, type, down, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    MPI_Sendrecv(u[rows], COLUMNS, type, down, 1, u[0], COLUMNS, type, up, 1, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
}

__attribute__((noinline)) static void heatWall(real (*u)[COLUMNS]) {
    for (int row = 1; row <= rows; ++row) {
        u[row][0] = (real)(7 * kScale); /* WALL */
    }
}

__attribute__((noinline)) static void relax(real (*u)[COLUMNS], real (*restrict v)[COLUMNS], real rate) {
#pragma omp parallel for num_threads(3)
    for (int i = 1; i <= rows; ++i) {
        for (int j = 1; j < COLUMNS - 1; ++j) {
            v[i][j] = u[i][j] / 3 + rate * (u[i - 1][j] + u[i + 1][j] + u[i][j - 1] + u[i][j + 1]); /* RELAX */
        }
    }
}

int main(int argc, char** argv) {
    int level = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &ranks);
    rows = ROWS / ranks;
    real(*u)[COLUMNS] = calloc(rows + 2, sizeof *u);
    real(*v)[COLUMNS] = calloc(rows + 2, sizeof *v);
    for (int i = 1; i <= rows; ++i) {
        for (int j = 1; j < COLUMNS - 1; ++j) {
            u[i][j] = (real)(kScale * (2 + sin(0.37 * (rank * rows + i) + 0.0113 * j * j)));
        }
    }
    real rate = (real)0.15;
    /* SETTING */
    for (int step = 0; step < STEPS; ++step) {
        exchange(u);
        heatWall(u);
        relax(u, v, rate);
        double part = 0;
        double energy = 0;
        for (int k = 1; k <= rows; ++k) {
            for (int j = 1; j < COLUMNS - 1; ++j) {
                u[k][j] = v[k][j];
                part += (double)v[k][j] * v[k][j]; /* SUM */
            }
        }
        MPI_Allreduce(&part, &energy, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        if (rank == 0) {
            printf("energy %.8e\n", energy);
        }
    }
    free(u);
    free(v);
    MPI_Finalize();
    return 0;
}
