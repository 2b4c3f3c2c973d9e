/* A plate of 8 x 12 cells on a Cartesian grid of 2 x 2 ranks. A cell's value tells its step and its place. */
#include <math.h>
#include <mpi.h>

enum { ROWS = 4, COLUMNS = 6, STEPS = 6 };

static void exchange(MPI_Comm grid, double* edge) {
    int up = 0;
    int down = 0;
    MPI_Cart_shift(grid, 0, 1, &up, &down);
    MPI_Sendrecv_replace(edge, 1, MPI_DOUBLE, down, 0, up, 0, grid, MPI_STATUS_IGNORE);
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const int extents[2] = {2, 2};
    const int periodic[2] = {1, 1};
    MPI_Comm grid = MPI_COMM_NULL;
    MPI_Cart_create(MPI_COMM_WORLD, 2, extents, periodic, 0, &grid);
    int rank = 0;
    int place[2] = {0, 0};
    MPI_Comm_rank(grid, &rank);
    MPI_Cart_coords(grid, rank, 2, place);
    double heat[ROWS + 2][COLUMNS + 2] = {{0}};
    for (int step = 1; step <= STEPS; step++) {
        exchange(grid, &heat[0][0]);
        const int base = 1000 * step;
        for (int i = 0; i < ROWS; i++) {
            for (int j = 0; j < COLUMNS; j++) {
                const int cell = 20 * (place[0] * ROWS + i) + place[1] * COLUMNS + j;
                heat[i + 1][j + 1] = base + cell; // FILL
            }
        }
        if (rank == 3 && step == STEPS) {
            heat[2][3] = NAN;
        }
        MPI_Barrier(grid); // BARRIER
    }
    return MPI_Finalize(); // FINISH
}
