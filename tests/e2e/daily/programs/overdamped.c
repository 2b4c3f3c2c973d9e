// From step 20 on, rank 1 damps one cell so much that it oscillates.
#include <math.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

enum { ROWS = 8, COLUMNS = 12 };

int main(int argc, char** argv) {
    int rank = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
#ifdef ON_HEAP
    double* level = calloc(ROWS * COLUMNS, sizeof *level);
#define LEVEL(j, i) level[(j) * COLUMNS + (i)]
#else
    static double level[ROWS][COLUMNS];
#define LEVEL(j, i) level[j][i]
#endif
    for (int step = 1; step <= 100; ++step) {
        double own = fabs(LEVEL(3, 5));
        double highest = 0;
        MPI_Allreduce(&own, &highest, 1, MPI_DOUBLE, MPI_MAX, MPI_COMM_WORLD);
        if (highest > 1e6 && rank == 0) {
            MPI_Abort(MPI_COMM_WORLD, 1);
        }
        for (int j = 0; j < ROWS; ++j) {
            for (int i = 0; i < COLUMNS; ++i) {
                LEVEL(j, i) += 0.125;
            }
        }
        if (step >= 20 && rank == 1) {
            LEVEL(3, 5) -= 2.8 * LEVEL(3, 5);
        }
    }
    return MPI_Finalize();
}
