/* No local variable tells the rounds of the inner loop apart, as in optimised code. */
#include <mpi.h>
#include <stdlib.h>

static int cell;

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    double* field = calloc(8, sizeof *field);
    for (int step = 0; step < 4; step++) {
        for (cell = 0; cell < 8; cell++) {
            field[cell] += step; /* FILL */
        }
        MPI_Barrier(MPI_COMM_WORLD);
    }
    MPI_Finalize(); /* END */
    free(field);
    return 0;
}
